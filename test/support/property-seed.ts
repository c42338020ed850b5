// Property tests try the same cases in every run, so that a commit passes or fails by what is in it. Other cases:
// PROPERTY_SEED=7 npm test -- --project unit
import fc from 'fast-check'

fc.configureGlobal({ seed: Number(process.env['PROPERTY_SEED'] ?? 1) })
