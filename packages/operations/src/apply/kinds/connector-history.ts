/** Reports where a connector's stored offsets, or their absence, make its result differ from what the files suggest. */
import type { Findings } from '../adapter.ts'
import type { Declaration, DeclaredConnector } from '../declaration.ts'

type Config = DeclaredConnector['config']

const OWN_GROUP = 'consumer.override.group.id'
/** The settings that say what a connector reads. */
const INPUTS = ['topics', 'topics.regex', 'topic.prefix', 'topic', 'kafka.topic']

/** A renamed connector looks like a new one. Offsets are stored by name, so it starts from the beginning. */
export function checkRename(
  name: string,
  declaration: Declaration,
  existing: ReadonlyMap<string, { readonly config: Config }>,
  findings: Findings,
): void {
  const { at, config } = declaration.connectors.get(name)!
  for (const [other, { config: old }] of existing) {
    const isSame = (setting: string) => config[setting] === old[setting]
    if (declaration.connectors.has(other) || !['connector.class', ...INPUTS].every(isSame)) continue
    if (config[OWN_GROUP] === (old[OWN_GROUP] ?? `connect-${other}`)) continue
    const isSink = 'topics' in config || 'topics.regex' in config
    const remedy = isSink ? `, or set ${OWN_GROUP}: connect-${other} and delete it` : ''
    const message = `connector ${name}: a new connector does not continue the work of the undeclared ${other}, which has the same input, so it repeats the records; keep the old name${remedy}`
    const isRename = Object.keys({ ...config, ...old }).every(
      (one) => ['name', 'defaults'].includes(one) || isSame(one),
    )
    if (isRename && isSink) findings.problem(at, `${message}. To start again on purpose, first delete ${other}`)
    else if (isRename || INPUTS.some((setting) => setting in config)) findings.warn(at, message)
  }
}

/** A capture reads existing rows only at its first start, unless it keeps an exact copy. */
export function findUnreadTables(old: Config, next: Config): string | undefined {
  const isCapture =
    /Postgres|MySql|MariaDb|MongoDbConnector/.test(next['connector.class'] ?? '') && 'topic.prefix' in next
  if (
    !isCapture ||
    next['copy.exact'] === 'true' ||
    /^(always|never|no_data|schema_only)$/.test(next['snapshot.mode'] ?? '')
  )
    return undefined
  const listOf = (config: Config, setting: string) =>
    config[setting]
      ?.split(',')
      .map((one) => one.trim())
      .filter(Boolean) ?? []
  const added = ['database', 'schema', 'table', 'collection'].flatMap((kind) => {
    const [includes, excludes] = [`${kind}.include.list`, `${kind}.exclude.list`]
    const [before, now] = [listOf(old, includes), listOf(next, includes)]
    const included =
      before.length === 0 ? [] : now.length === 0 ? [`each other ${kind}`] : now.filter((one) => !before.includes(one))
    return [...included, ...listOf(old, excludes).filter((one) => !listOf(next, excludes).includes(one))]
  })
  return added.length === 0
    ? undefined
    : `it captures only the future changes of ${added.join(', ')}; for the existing rows, signal a snapshot`
}
