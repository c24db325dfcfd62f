export const CLUSTER_METADATA_TOPIC = '__cluster_metadata'

const NAME_LENGTH_MAX = 249

/** Returns the reason why a topic name is invalid, or undefined. */
export function topicNameProblem(name: string): string | undefined {
  if (name === '') return 'the topic name is empty'
  if (name === '.' || name === '..') return `the topic name cannot be '${name}'`
  if (name.length > NAME_LENGTH_MAX) {
    return `the topic name has ${name.length} characters and at most ${NAME_LENGTH_MAX} are allowed`
  }
  if (!/^[a-zA-Z0-9._-]+$/.test(name)) {
    return `the topic name '${name}' has a character other than letters, digits, '.', '_' and '-'`
  }
  return undefined
}

/**
 * Returns the form that a topic name has in metric names, where '.' becomes '_'. A topic cannot be created if an
 * existing one has the same key, because their metrics would be indistinguishable.
 */
export function collisionKey(name: string): string {
  return name.replaceAll('.', '_')
}

export function mayCollide(name: string): boolean {
  return name.includes('.') || name.includes('_')
}

/**
 * Lists all names with the same collision key, including `name`. Returns `undefined` if there are more than `countMax`.
 */
export function collidingNames(name: string, countMax: number): string[] | undefined {
  const [first = '', ...parts] = name.split(/[._]/)
  if (2 ** parts.length > countMax) return undefined
  let names = [first]
  for (const part of parts) names = names.flatMap((start) => [`${start}.${part}`, `${start}_${part}`])
  return names
}
