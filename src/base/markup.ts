const ENTITIES: Readonly<Record<string, string>> = { '&': 'amp', '<': 'lt', '>': 'gt', '"': 'quot' }

export function escapeMarkup(text: string): string {
  return text.replaceAll(/[&<>"]/g, (character) => `&${ENTITIES[character]};`)
}

/** Builds an HTML or XML element. Attributes are escaped; the children are markup. */
export function element(
  name: string,
  attributes: Readonly<Record<string, string | number>>,
  ...children: readonly string[]
): string {
  const pairs = Object.entries(attributes).map(([key, value]) => {
    const text = typeof value === 'number' ? String(Math.round(value * 10) / 10) : value
    return ` ${key}="${escapeMarkup(text)}"`
  })
  return `<${name}${pairs.join('')}>${children.join('')}</${name}>`
}
