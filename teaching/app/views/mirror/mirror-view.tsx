import type { JSX } from 'preact'
import type { MirrorSide, MirrorState } from '../../../../dashboard/model/index.ts'
import { Badge, formatCount, formatNumber, useDashboard } from '../../../../dashboard/app/index.ts'
import { MirroredLogs } from './mirrored-logs.tsx'

const LINK_TONES = { stopped: 'neutral', running: 'good', cut: 'bad' } as const

export function MirrorView(): JSX.Element {
  const mirror = useDashboard().frame.exhibits.find((each) => each.view === 'mirror')?.mirror
  return (
    <section class="mirror" aria-labelledby="mirror-title">
      <h2 id="mirror-title" class="visually-hidden">
        Mirroring
      </h2>
      {mirror !== undefined && (
        <>
          <div class="cards">
            <ClusterCard side={mirror.source} group={mirror.group} />
            <LinkCard mirror={mirror} />
            <ClusterCard side={mirror.target} group={mirror.group} />
          </div>
          <MirroredLogs mirror={mirror} />
        </>
      )}
    </section>
  )
}

interface ClusterCardProps {
  readonly side: MirrorSide
  readonly group: string
}

function ClusterCard({ side, group }: ClusterCardProps): JSX.Element {
  const { alias, isUp, log, committed } = side
  return (
    <article class={`card ${isUp ? 'running' : 'stopped'}`} aria-label={`Cluster ${alias}`}>
      <div class="heading">
        <h3>
          <span class="wide-only">Cluster</span> {alias}
        </h3>
        <Badge tone={isUp ? 'good' : 'bad'}>{isUp ? 'running' : 'down'}</Badge>
      </div>
      <dl>
        <dt class="wide-only">Topic</dt>
        <dd>{log === null ? 'no topic' : <code>{log.topic}</code>}</dd>
        <dt class="wide-only">Log start offset</dt>
        <dd class="wide-only">{formatNumber(log?.start ?? null)}</dd>
        <dt>Offset of {group}</dt>
        <dd>{formatNumber(committed)}</dd>
      </dl>
    </article>
  )
}

function LinkCard({ mirror }: { readonly mirror: MirrorState }): JSX.Element {
  const { link, lag, checkpoint } = mirror
  return (
    <article class={`card link link-${link}`} aria-label="MirrorMaker">
      <div class="heading">
        <h3>MirrorMaker</h3>
        <Badge tone={LINK_TONES[link]}>{link === 'cut' ? 'link cut' : link}</Badge>
      </div>
      <div class="arrow" aria-hidden="true" />
      <dl>
        <dt>Lag</dt>
        <dd class={lag > 0 ? 'problem' : undefined}>{formatCount(lag, 'record')}</dd>
        {checkpoint !== null && (
          <>
            <dt>Checkpoint</dt>
            <dd>
              {formatNumber(checkpoint.upstreamOffset)} → {formatNumber(checkpoint.offset)}
            </dd>
          </>
        )}
      </dl>
    </article>
  )
}
