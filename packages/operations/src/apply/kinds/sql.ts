import { type Adapter, deletionOf, inTurn, type Step } from '../adapter.ts'
import { dependenciesFirst } from '../dependency-order.ts'
import { escapeVariables } from '../file/variables.ts'
import { describeError, identify, quoteName } from '../sql-text.ts'
import { compareSettings, readScriptSettings, reportWeakenings, type ScriptSettings } from './sql-settings.ts'

interface Query {
  readonly id: string
  readonly statementText: string
  readonly queryType: string
  readonly sources: readonly string[]
  readonly sinks: readonly string[]
  readonly overriddenProperties: Readonly<Record<string, unknown>>
}

interface Source {
  readonly name: string
  readonly type: string
  readonly topic: string
  readonly statement: string
  /** Absent for ksqlDB's dialect. */
  readonly dialect?: 'flink'
  /** The query that its statement has started. */
  readonly query: Query | undefined
}

export interface SqlState {
  /** Each comes after the sources that its query reads. */
  readonly sources: readonly Source[]
  readonly queries: readonly Query[]
  readonly types: readonly string[]
  readonly settings: ScriptSettings
}

interface Work {
  readonly prelude: readonly string[]
  readonly text: string
}

/**
 * A server tries all statements of a request before it runs any. With this invalid statement at the end, it therefore
 * checks the others and runs none.
 */
const END_OF_CHECK = 'END OF PLAN;'
/** A server only parses the statements after an ASSERT. */
const ONLY_PARSE = "ASSERT TOPIC 'planned';"

const insertsOf = ({ queries }: SqlState) =>
  queries.filter(({ statementText }) => identify(statementText)?.type === 'insert')
const isFlinkQuery = ({ overriddenProperties }: Query) => overriddenProperties['ksql.dialect'] === 'flink'
const ownSourcesOf = ({ sources }: SqlState) => sources.filter(({ name }) => name !== 'KSQL_PROCESSING_LOG')

export const sql: Adapter<SqlState, Work> = {
  kind: 'sql',
  section: 'sql',
  service: 'sql',

  async read(services, declaration) {
    type Described = { sourceDescriptions: Source[] }
    const [streams, tables, { queryDescriptions }, { types }] = (await services.sql!.execute(
      'DESCRIBE STREAMS; DESCRIBE TABLES; SHOW QUERIES EXTENDED; SHOW TYPES;',
    )) as [Described, Described, { queryDescriptions: Query[] }, { types: object }]
    const queries = queryDescriptions.filter(({ queryType }) => queryType === 'PERSISTENT')
    const unordered = new Map(
      [...streams.sourceDescriptions, ...tables.sourceDescriptions].map((one) => [one.name, one]),
    )
    const inputsOf = (name: string) =>
      queries.filter(({ sinks }) => sinks.includes(name)).flatMap(({ sources }) => sources)
    const sources = dependenciesFirst([...unordered.keys()].sort(), inputsOf)
      .flatMap((name) => unordered.get(name) ?? [])
      .map((source) => ({
        ...source,
        // After ALTER ... SWAP WITH, the statement still has the earlier name.
        statement: identify(source.statement)?.withName(source.name) ?? source.statement,
        query: queries.find(({ statementText }) => statementText === source.statement),
      }))
    return { sources, queries, types: Object.keys(types), settings: await readScriptSettings(services, declaration) }
  },

  plan(declaration, state, _options, findings) {
    reportWeakenings(state.settings, declaration, findings)
    const inserts = insertsOf(state).map((query) => ({ query, ...identify(query.statementText)! }))
    return [...declaration.sql].flatMap(([key, { at, text, prelude }]): Step<Work>[] => {
      const { type, name, definition, replacement } = identify(text)!
      const creation = { action: 'create', name: key, at, differences: [], work: { prelude, text } } as const
      const unchanged = (query: Query | undefined) => {
        compareSettings(state.settings, { at, prelude }, query, findings)
        return []
      }
      if (type === 'type') {
        if (!state.types.includes(name)) return [creation]
        findings.warn(at, `the type ${name} exists, and its definition is not compared`)
        return []
      }
      if (type === 'insert') {
        const same = inserts.find((one) => one.key === key)
        if (same !== undefined) return unchanged(same.query)
        const other = inserts.find((one) => one.name === name && !declaration.sql.has(one.key))?.query
        // An edited statement looks like a new one, and both would write the same rows.
        if (other !== undefined)
          findings.problem(
            at,
            `the undeclared query ${other.id} already writes to ${name}; declare it too, or run TERMINATE ${other.id}`,
          )
        return [creation]
      }
      const current = state.sources.find((source) => source.name === name)
      if (current === undefined) return [creation]
      const from = identify(current.statement)?.definition
      if (from === definition) return unchanged(current.query)
      return [
        {
          action: 'update',
          name,
          at,
          differences: [{ field: 'statement', from, to: definition }],
          work: { prelude, text: replacement },
        },
      ]
    })
  },

  undeclared(declaration, state) {
    // A file cannot declare what is in Flink's dialect, so no prefix owns it.
    const removal = (name: string, owner: string, isFlink: boolean, text: string) => ({
      step: deletionOf(name, { prelude: [], text }, 'its query loses its position and state'),
      names: isFlink ? [] : [owner, owner.toLowerCase()],
    })
    const inserts = insertsOf(state).filter(({ statementText }) => !declaration.sql.has(identify(statementText)!.key))
    const sources = ownSourcesOf(state).filter(({ name }) => !declaration.sql.has(name))
    return [
      ...inserts.map((one) => removal(one.id, one.sinks[0] ?? '', isFlinkQuery(one), `TERMINATE ${one.id};`)),
      ...sources
        .reverse()
        .map(({ name, type, dialect }) => removal(name, name, dialect === 'flink', `DROP ${type} ${quoteName(name)};`)),
    ]
  },

  topicsInUse(declaration, state, deleted) {
    const declared = [...declaration.sql.values()].flatMap(({ text }) => identify(text)!.mentions)
    const sources = state.sources.filter(({ name }) => !deleted.has(name))
    const queries = [
      ...sources.flatMap(({ query }) => query ?? []),
      ...insertsOf(state).filter(({ id }) => !deleted.has(id)),
    ]
    const settings = [
      ...queries.flatMap(({ overriddenProperties }) => Object.entries(overriddenProperties)),
      ...[...state.settings.values()].flatMap(({ values = [] }) =>
        values.map(({ name, value }) => [name, value] as const),
      ),
    ]
    // These settings name the topics of dead letters and late records.
    const sideTopics = settings.filter(([name]) => name.endsWith('.topic.name')).map(([, value]) => String(value))
    return [...declared, ...sources.map(({ topic }) => topic), ...sideTopics]
  },

  async check(services, steps, context) {
    const statements: string[] = []
    let isDeferred = false
    for (const step of steps) {
      const { prelude, text } = step.work
      isDeferred ||= prelude.some((one) => /^ASSERT/i.test(one))
      if (!isDeferred && identify(text)?.mentions.some((name) => context.plannedTopics.has(name))) {
        isDeferred = true
        statements.push(ONLY_PARSE)
      }
      if (isDeferred) context.defer(step)
      statements.push([...prelude, text].join('\n'))
    }
    await services.sql!.execute([...statements, END_OF_CHECK].join('\n')).catch((error: { statementText?: string }) => {
      const failed = error.statementText ?? ''
      if (failed === END_OF_CHECK) return
      const step = steps.find(({ work }) => work.text === failed || work.prelude.includes(failed))
      context.problem(step?.at, `sql${step ? ` ${step.name}` : ''}: ${describeError(error)}`)
    })
  },

  apply(services, steps, report) {
    const send = ({ work }: Step<Work>) => services.sql!.execute([...work.prelude, work.text].join('\n'))
    return inTurn(steps, send, (step, error) => report(step, error && describeError(error)))
  },

  describe(state, findings) {
    if (state.types.length > 0) findings.warn(undefined, `the SQL types are left out: ${state.types.join(', ')}`)
    const all = [
      ...ownSourcesOf(state).map(({ name, statement, dialect, query }) => ({
        name,
        text: statement,
        query,
        isFlink: dialect === 'flink',
      })),
      ...insertsOf(state).map((query) => ({
        name: query.id,
        text: query.statementText,
        query,
        isFlink: isFlinkQuery(query),
      })),
    ]
    const omitted = all.filter(({ isFlink }) => isFlink).map(({ name }) => name)
    if (omitted.length > 0) findings.warn(undefined, `the SQL in Flink's dialect is left out: ${omitted.join(', ')}`)
    const scripts = all
      .filter(({ isFlink }) => !isFlink)
      .map(({ text, query }) => {
        const settings = Object.entries(query?.overriddenProperties ?? {}).map(
          ([name, value]) => `SET '${name}'='${String(value).replaceAll("'", "''")}';`,
        )
        return escapeVariables([...settings, text].join('\n'))
      })
    return { sql: scripts }
  },
}
