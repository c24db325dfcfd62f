import { messageOf } from '@ottla/platform'
import { type Adapter, type Difference, inTurn, type Services, type Step } from '../adapter.ts'
import { type ConnectorPair, listChangedSettings, type PlannedSync } from '../databases.ts'
import type { Declaration } from '../declaration.ts'
import { syncOf } from '../file/declare-sync.ts'
import { apiOf, validateConnector } from './connectors.ts'
import { currentPairOf, requestOf } from './sync-requests.ts'
import type { ViewsState } from './views.ts'

interface SyncState {
  readonly current: ConnectorPair
  /** A read that was requested when `apply` was interrupted leaves the source stopped. */
  readonly isStopped: boolean
  readonly planned: PlannedSync | undefined
  readonly problems: readonly string[]
  /** The tables that each of its views reads. */
  readonly viewTables: ReadonlyMap<string, readonly string[]>
}

interface Work extends ConnectorPair {
  readonly current: ConnectorPair
  readonly resumes: boolean
}

/** The sink comes first, because it must not miss the first read. */
const ROLES = ['sink', 'source'] as const

export const syncs: Adapter<ReadonlyMap<string, SyncState>, Work> = {
  kind: 'sync',
  section: 'syncs',
  service: 'connect',
  alsoNeeds: ['databases'],

  async read(services, declaration, _depth, earlier) {
    const states = new Map<string, SyncState>()
    for (const name of declaration.syncs.keys())
      states.set(name, await readSync(services, declaration, name, earlier?.get('view') as ViewsState | undefined))
    return states
  },

  plan(declaration, states, _options, findings) {
    return [...states].flatMap(([name, { current, isStopped, planned, problems, viewTables }]): Step<Work>[] => {
      const { at, defaults } = declaration.syncs.get(name)!
      for (const problem of [...problems, ...(planned?.problems ?? [])])
        findings.problem(at, `sync ${name}: ${problem}`)
      if (planned === undefined) return []
      for (const warning of planned.warnings) findings.warn(at, `sync ${name}: ${warning}`)
      if (defaults !== undefined && defaults !== planned.source.defaults)
        findings.warn(at, `sync ${name} keeps the defaults that it was created with, unlike on an empty cluster`)
      for (const [view, tables] of viewTables)
        for (const table of tables.filter((one) => !planned.tables.includes(one)))
          findings.problem(at, `sync ${name} leaves out ${table}, which the view ${view} reads`)
      const changed = listChangedRoles(current, planned)
      const work = { ...Object.fromEntries(changed.map((role) => [role, planned[role]])), current, resumes: isStopped }
      const tables = {
        field: 'tables',
        to: planned.tables.length > 10 ? String(planned.tables.length) : planned.tables.join(', '),
      }
      if (current.source === undefined) return [{ action: 'create', name, at, differences: [tables], work }]
      // The values come from URLs, which are secret as a whole.
      const differences = changed.flatMap((role) =>
        listChangedSettings(current[role] ?? {}, planned[role]!).map(
          (setting): Difference =>
            /^table\.(in|ex)clude/.test(setting) ? tables : { field: `${setting} of its ${role}`, to: 'as declared' },
        ),
      )
      if (isStopped) differences.push({ field: 'state', from: 'stopped', to: 'running' })
      return differences.length === 0
        ? []
        : [{ action: 'update', name, at, differences: [...new Set(differences)], work }]
    })
  },

  // An undeclared sync is listed as its connectors.
  undeclared: () => [],

  async check(services, steps, context) {
    for (const { name, at, work } of steps)
      for (const role of ROLES) {
        const connector = `sync-${name}-${role}`
        if (work[role])
          await validateConnector(
            services,
            { name: connector, at, config: { ...work[role], name: connector } },
            { ...context, warn() {} },
          )
      }
  },

  apply(services, steps, report) {
    const connect = apiOf(services)
    const send = async ({ name, work }: Step<Work>) => {
      for (const role of ROLES) {
        const [connector, config] = [`sync-${name}-${role}`, work[role]]
        if (config !== undefined)
          await (work.current[role] ? connect.configure(connector, config) : connect.create(connector, config))
      }
      if (work.resumes) await connect.setState(`sync-${name}-source`, 'resume')
    }
    return inTurn(steps, send, report)
  },

  describe: () => ({}),
}

function listChangedRoles(current: ConnectorPair, planned: PlannedSync) {
  return ROLES.filter(
    (role) => planned[role] !== undefined && listChangedSettings(current[role] ?? {}, planned[role]).length > 0,
  )
}

async function readSync(
  services: Services,
  declaration: Declaration,
  name: string,
  views: ViewsState | undefined,
): Promise<SyncState> {
  const listed = await apiOf(services).list(['info', 'status'])
  const current = currentPairOf(listed, name)
  const own = [...(views?.declared ?? [])].filter(([view]) => syncOf(declaration, view) === name)
  const viewTables = new Map(own.map(([view, { tables }]) => [view, tables]))
  const state = { current, viewTables, isStopped: listed[`sync-${name}-source`]?.status?.connector.state === 'STOPPED' }
  // A view that cannot be planned has a problem of its own, and its tables are unknown.
  if (own.some(([, { problem }]) => problem !== undefined)) return { ...state, planned: undefined, problems: [] }
  const request = {
    ...requestOf(declaration, name, current),
    viewTables: [...new Set([...viewTables.values()].flat())].sort(),
  }
  const topics = current.source || current.sink ? [] : await services.client.admin.topics.list()
  const leftover = topics.find((topic) => topic.name.startsWith(`sync.${name}.`))
  const problems = leftover
    ? [`the topic ${leftover.name} exists, and would be copied too; delete it, or choose another name`]
    : []
  try {
    const settings = await services.databases!.planSync(request)
    const isSame = listChangedRoles(current, settings).length === 0
    return {
      ...state,
      problems,
      planned: isSame ? settings : await services.databases!.planSync({ ...request, skipsTrials: false }),
    }
  } catch (error) {
    return { ...state, planned: undefined, problems: [messageOf(error)] }
  }
}
