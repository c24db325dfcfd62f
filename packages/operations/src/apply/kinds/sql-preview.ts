/** Asks the SQL server what the declared statements use, and what they would change. */
import type { Services, Snapshot } from '../adapter.ts'
import type { Declaration, DeclaredStatement } from '../declaration.ts'
import { dependenciesFirst } from '../dependency-order.ts'
import { identify, type StatementIdentity } from '../sql-text.ts'
import { type SchemasState, topicOfSubject } from './schemas.ts'
import { type Existing, listViewsIn, unlessUnknown } from './sql-catalog.ts'
import type { TopicsState } from './topics.ts'

/** The server's response for one statement. */
export interface Preview {
  readonly sources: readonly string[]
  readonly topic?: string
  readonly subjects: readonly string[]
  readonly lacksInput?: boolean
  readonly columns?: { readonly from: string; readonly to: string }
  /** Set if the table needs a rebuild. `loss` says why its sources lack records. */
  readonly rebuild?: { readonly loss?: string }
  /** Set if its topic has inherited its partition count from a topic that will grow. */
  readonly partitions?: { readonly from: number; readonly to: number }
  /** How the sink connector of an existing table compares with the statement. */
  readonly connector?: 'missing' | 'different' | 'equal'
  readonly warnings: readonly string[]
  readonly problem?: string
  /** Whether the problem is a permission for its own topic. */
  readonly isDenied?: boolean
}

export interface Statement extends DeclaredStatement, StatementIdentity {
  readonly current: Existing | undefined
  /** Whether the server has this very statement. */
  readonly hasRun: boolean
  /** The request that applies it. */
  readonly request: string
  /** Undefined if the server cannot preview statements. */
  preview?: Preview | undefined
  sources: readonly string[]
  /** Whether it takes its columns from a schema that cannot be previewed, directly or through its sources. */
  isUnforeseeable?: boolean
  /** Whether it names a topic that the plan creates or grows, which the preview only imitates. */
  hasPlannedTopic?: boolean
  /** Whether it takes its columns from a subject to which the plan adds a version. */
  hasPlannedSchema?: boolean
  /** Whether its user lacks a permission, and the files have no ACLs that could grant it. */
  isDenied?: boolean
}

type Server = NonNullable<Services['sql']>

export async function requestPreviews(
  server: Server,
  statements: readonly Statement[],
  planned: object = { topics: [], schemas: [] },
): Promise<readonly Preview[] | undefined> {
  const json = JSON.stringify({
    statements: statements.map(({ request, hasRun }) => ({ text: request, hasRun })),
    ...planned,
  })
  const response = server.execute(`PREVIEW '${json.replaceAll("'", "''")}';`)
  return (await unlessUnknown<{ previews: Preview[] }>(response, /line 1\b.*PREVIEW/is))?.previews
}

/** Returns the declared statements with their previews, each after those that it reads. */
export async function previewDeclared(
  server: Server,
  declaration: Declaration,
  catalog: { readonly existing: readonly Existing[]; readonly types: readonly string[] },
  earlier: Snapshot | undefined,
): Promise<Statement[]> {
  const existing = new Map(catalog.existing.map((one) => [one.key, one]))
  const all = new Map(
    [...declaration.sql].map(([key, declared]) => [key, compare(declared, existing.get(key), catalog.types)]),
  )
  const views = new Set([...all.values()].filter(({ type }) => type === 'view').map(({ name }) => name))
  const { unforeseeable, ...planned } = listPlanned(
    declaration,
    earlier,
    new Set([...all.values()].flatMap(({ mentions }) => mentions)),
  )
  let statements = [...all.values()].sort((left, right) => Number(right.type === 'type') - Number(left.type === 'type'))
  // The first preview tells the order. If the files have another, the second one sees each source before its readers.
  for (let attempt = 0; attempt < 2 && statements.length > 0; attempt++) {
    const previews = await requestPreviews(server, statements, planned)
    for (const [index, one] of statements.entries()) {
      one.preview = previews?.[index]
      // Flink's dialect also finds a name in upper case, which the server can tell only once that exists.
      const named = (one.preview?.sources ?? []).map((name) =>
        one.dialect === 'flink' && !all.has(name) && !existing.has(name) && all.has(name.toUpperCase())
          ? name.toUpperCase()
          : name,
      )
      one.sources = [...named, ...listViewsIn(one.text, one.dialect, views)]
    }
    const before = statements
    statements = dependenciesFirst(
      before.map(({ key }) => key),
      (key) => all.get(key)?.sources ?? [],
    ).flatMap((key) => all.get(key) ?? [])
    if (statements.every((one, index) => one === before[index])) break
  }
  for (const one of statements) {
    const sources = one.sources.flatMap((name) => all.get(name) ?? [])
    one.isUnforeseeable =
      one.preview?.subjects.some((name) => unforeseeable.has(name)) || sources.some((source) => source.isUnforeseeable)
    one.isDenied = one.preview?.isDenied === true && declaration.acls.size === 0
    one.hasPlannedSchema = planned.schemas.some(({ subject }) => one.preview?.subjects.includes(subject))
    one.hasPlannedTopic =
      planned.topics.some(({ name }) => one.mentions.includes(name)) || sources.some((source) => source.hasPlannedTopic)
  }
  return statements
}

function compare(declared: DeclaredStatement, current: Existing | undefined, types: readonly string[]): Statement {
  const identity = identify(declared.text, declared.dialect)!
  const { type, name, definition, replacement } = identity
  const hasRun =
    type === 'type'
      ? types.includes(name)
      : current !== undefined && identify(current.statement, current.dialect)?.definition === definition
  const replaces = current !== undefined && (type === 'view' || (type === 'source' && declared.dialect === 'ksqldb'))
  const request = [...declared.prelude, replaces ? replacement : declared.text].join('\n')
  return { ...declared, ...identity, current, hasRun, request, sources: [] }
}

/** Returns the topics and schemas that the plan provides before the statements run. */
function listPlanned(declaration: Declaration, earlier: Snapshot | undefined, mentioned: ReadonlySet<string>) {
  const existing = (earlier?.get('topic') as TopicsState | undefined)?.topics
  const subjects = [...((earlier?.get('schema') as SchemasState | undefined)?.subjects ?? [])].filter(([name]) =>
    mentioned.has(topicOfSubject(name) ?? ''),
  )
  return {
    topics: [...declaration.topics]
      .filter(
        ([name, { partitions = 1 }]) => mentioned.has(name) && partitions > (existing?.get(name)?.partitions ?? 0),
      )
      .map(([name, { partitions }]) => ({ name, partitions })),
    schemas: subjects.flatMap(([subject, { planned }]) => (planned ? { subject, ...planned } : [])),
    unforeseeable: new Set(subjects.filter(([, { planned }]) => planned === null).map(([name]) => name)),
  }
}
