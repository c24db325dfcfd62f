import type { GapListing } from '../gaps/gap-ledger.ts'
import type { WorkStatus } from '../gaps/work-status.ts'

export interface ConnectState {
  readonly state: string
  readonly worker_id: string
  readonly trace?: string
  /** Only Ottla's workers report the lag and the health, and only on request. */
  readonly lag_ms?: number | null
  readonly health?: WorkStatus
}

export interface ConnectorStatus {
  readonly name: string
  readonly type: string
  readonly connector: ConnectState
  readonly tasks: readonly (ConnectState & { readonly id: number })[]
}

export interface ConnectorInfo {
  readonly name: string
  readonly config: Readonly<Record<string, string>>
  readonly tasks: readonly object[]
}

export interface ListedConnector {
  readonly info: ConnectorInfo
  readonly status: ConnectorStatus
}

/** Resolves with the parsed response. It adds the caller's login, and throws the caller's kind of error. */
export type SendToConnect = (method: string, path: `/${string}`, body?: object) => Promise<unknown>

type Extra = 'lag' | 'health'

export const connectorPath = (name: string) => `/connectors/${encodeURIComponent(name)}` as const
const pluginPath = (plugin: string) => `/connector-plugins/${encodeURIComponent(plugin)}/config` as const
const flagsOf = (extras: readonly Extra[]) => extras.map((extra) => `${extra}=true`)
const queryOf = (parameters: readonly string[]) => (parameters.length > 0 ? `?${parameters.join('&')}` : '')

/** The REST API of an Ottla or Kafka Connect worker. */
export class ConnectApi {
  readonly send: <T>(...request: Parameters<SendToConnect>) => Promise<T>

  constructor(send: SendToConnect) {
    this.send = send as this['send']
  }

  names(): Promise<string[]> {
    return this.send('GET', '/connectors')
  }

  /** With `status`, a connector that has none yet is left out. */
  list<Part extends keyof ListedConnector>(
    parts: readonly Part[],
    ...extras: Extra[]
  ): Promise<Record<string, Pick<ListedConnector, Part>>> {
    return this.send('GET', `/connectors${queryOf([...parts.map((part) => `expand=${part}`), ...flagsOf(extras)])}`)
  }

  info(name: string): Promise<ConnectorInfo> {
    return this.send('GET', connectorPath(name))
  }

  status(name: string, ...extras: Extra[]): Promise<ConnectorStatus> {
    return this.send('GET', `${connectorPath(name)}/status${queryOf(flagsOf(extras))}`)
  }

  config(name: string): Promise<ConnectorInfo['config']> {
    return this.send('GET', `${connectorPath(name)}/config`)
  }

  async topics(name: string): Promise<string[]> {
    const used = await this.send<Record<string, { topics: string[] }>>('GET', `${connectorPath(name)}/topics`)
    return used[name]?.topics ?? []
  }

  create(name: string, config: object, initialState?: string): Promise<ConnectorInfo> {
    return this.send('POST', '/connectors', { name, config, initial_state: initialState })
  }

  configure(name: string, config: object): Promise<ConnectorInfo> {
    return this.send('PUT', `${connectorPath(name)}/config`, config)
  }

  async setState(name: string, action: 'pause' | 'resume' | 'stop'): Promise<void> {
    await this.send('PUT', `${connectorPath(name)}/${action}`)
  }

  /** Restarts a connector and its tasks. */
  async restart(name: string, { onlyFailed = false } = {}): Promise<void> {
    await this.send('POST', `${connectorPath(name)}/restart?includeTasks=true${onlyFailed ? '&onlyFailed=true' : ''}`)
  }

  async restartTask(name: string, task: number | string): Promise<void> {
    await this.send('POST', `${connectorPath(name)}/tasks/${encodeURIComponent(task)}/restart`)
  }

  async delete(name: string): Promise<void> {
    await this.send('DELETE', connectorPath(name))
  }

  /** Parsing rounds integers above 2^53. */
  offsets<Partition, Offset>(name: string): Promise<{ offsets: { partition: Partition; offset: Offset | null }[] }> {
    return this.send('GET', `${connectorPath(name)}/offsets`)
  }

  async alterOffsets(name: string, offsets: readonly object[]): Promise<void> {
    await this.send('PATCH', `${connectorPath(name)}/offsets`, { offsets })
  }

  async resetOffsets(name: string): Promise<void> {
    await this.send('DELETE', `${connectorPath(name)}/offsets`)
  }

  /** Returns the open gaps of one connector, or of all. */
  async gaps(name?: string): Promise<(GapListing & { readonly connector: string })[]> {
    const path = name === undefined ? '/gaps' : (`${connectorPath(name)}/gaps` as const)
    return (await this.send<{ gaps: (GapListing & { connector: string })[] }>('GET', path)).gaps
  }

  /** Returns the gaps of the topics that a sink still skips. A worker of 0.5.0 responds with its open gaps instead. */
  async stoppedTables(name: string): Promise<GapListing[]> {
    const { gaps } = await this.send<{ gaps: GapListing[] }>('GET', `${connectorPath(name)}/gaps?stoppedTables=true`)
    return gaps.filter(({ code }) => ['TABLE_STOPPED', 'TABLE_BLOCKED', 'COPY_INCOMPLETE'].includes(code))
  }

  async acknowledgeGap(name: string, id: string): Promise<void> {
    await this.send('POST', `${connectorPath(name)}/gaps/${encodeURIComponent(id)}/acknowledge`)
  }

  plugins({ connectorsOnly = true } = {}): Promise<Record<'class' | 'type' | 'version', string>[]> {
    return this.send('GET', `/connector-plugins${connectorsOnly ? '' : '?connectorsOnly=false'}`)
  }

  definitions<Definition>(plugin: string): Promise<Definition[]> {
    return this.send('GET', pluginPath(plugin))
  }

  /** Returns the topics that a connector with these settings can write, with `*` for any characters, if the worker tells. */
  async writtenTopics(config: Readonly<Record<string, string>>): Promise<string[] | undefined> {
    const path = `${pluginPath(config['connector.class'] ?? '')}/validate?only=topics` as const
    return (await this.send<{ writes?: string[] | null }>('PUT', path, config)).writes ?? undefined
  }

  /** Returns the `defaults` that a new connector of this class gets from the worker, if the worker has them and tells. */
  async workerDefaults(plugin: string): Promise<string | undefined> {
    const path = `${pluginPath(plugin)}/validate?only=defaults` as const
    return (
      (await this.send<{ defaults?: string | null }>('PUT', path, { 'connector.class': plugin })).defaults ?? undefined
    )
  }

  validate<Validation>(plugin: string, config: object, { warnings = true } = {}): Promise<Validation> {
    return this.send('PUT', `${pluginPath(plugin)}/validate${warnings ? '?warnings=true' : ''}`, config)
  }
}
