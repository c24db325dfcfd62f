/** A JMX object name, such as `kafka.server:type=ReplicaManager,name=LeaderCount`. Values keep their quotes. */
export interface ObjectName {
  readonly domain: string
  readonly properties: Readonly<Record<string, string>>
  /** Whether this is a pattern that ends in `,*`, which also matches names with more properties. */
  readonly isOpen?: boolean
}

const PROPERTY = /(?:\*|([^,=:"*?]+)=("(?:[^"\\]|\\.)*"|[^,=:"]*))(?:,|$)/gy

/** Parses an object name or pattern. Returns `undefined` if the string is malformed. */
export function parseObjectName(text: string): ObjectName | undefined {
  const colon = text.indexOf(':')
  const list = text.slice(colon + 1)
  const parts = [...list.matchAll(PROPERTY)]
  if (colon === -1 || list === '' || parts.map(([whole]) => whole).join('') !== list) return undefined
  const pairs = parts.filter(([, key]) => key !== undefined).map(([, key, value]) => [key, value])
  return { domain: text.slice(0, colon), properties: Object.fromEntries(pairs), isOpen: pairs.length < parts.length }
}

/** Formats a name in canonical form, with sorted keys. */
export function formatObjectName({ domain, properties }: ObjectName): string {
  const pairs = Object.keys(properties)
    .sort()
    .map((key) => `${key}=${properties[key]}`)
  return `${domain}:${pairs.join()}`
}

/** Quotes a value if it contains special characters, as Kafka does. */
export function quoted(value: string): string {
  if (/^[\w\-%. ]*$/.test(value)) return value
  return `"${value.replace(/["\\*?]/g, '\\$&').replaceAll('\n', '\\n')}"`
}

export function isPattern(name: ObjectName): boolean {
  return name.isOpen === true || /[*?]/.test(formatObjectName(name).replace(/\\./g, ''))
}

export function matches(pattern: ObjectName, name: ObjectName): boolean {
  const keys = Object.keys(pattern.properties)
  if (!pattern.isOpen && keys.length !== Object.keys(name.properties).length) return false
  return keys.every((key) => Object.hasOwn(name.properties, key)) && mayMatch(pattern, name)
}

/**
 * Whether an object name could match the pattern once its tags (the properties that come from metric labels) are added.
 */
export function mayMatch(pattern: ObjectName, { domain, properties }: ObjectName): boolean {
  const fits = ([key, value]: [string, string]) => matchesGlob(pattern.properties[key] ?? '*', value)
  return matchesGlob(pattern.domain, domain) && Object.entries(properties).every(fits)
}

/** Matches a glob with `*` and `?`. It backtracks only to the last star, so no pattern takes exponential time. */
export function matchesGlob(glob: string, text: string): boolean {
  let [inGlob, inText, star, starText] = [0, 0, -1, 0]
  while (inText < text.length) {
    if (glob[inGlob] === '*') {
      star = inGlob++
      starText = inText
    } else if (glob[inGlob] === '?' || glob[inGlob] === text[inText]) {
      inGlob++
      inText++
    } else if (star === -1) {
      return false
    } else {
      inGlob = star + 1
      inText = ++starText
    }
  }
  while (glob[inGlob] === '*') inGlob++
  return inGlob === glob.length
}
