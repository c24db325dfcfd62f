import type { Client, KafkaError } from '@ottla/client'
import type { Databases } from './databases.ts'
import type { Declaration, Place } from './declaration.ts'
import type { KafkaFile } from './file/format.ts'

/** A server with a JSON API. Its errors have the server's error code in `code`. */
export interface RestService {
  request<T>(method: string, path: string, body?: unknown): Promise<T>
}

/** The servers of one environment. Only those for which the files declare resources are required. */
export interface Services {
  readonly client: Client
  readonly registry?: RestService | undefined
  readonly connect?: RestService | undefined
  readonly databases?: Databases | undefined
  /** Its errors have the failed statement in `statementText`. */
  readonly sql?: { execute(statements: string): Promise<readonly unknown[]> } | undefined
}

export interface PlanOptions {
  /** Deletes undeclared resources within the declared prefixes. */
  readonly prune?: boolean | undefined
  /** Lists all undeclared resources. */
  readonly undeclared?: boolean | undefined
  /** Sets the passwords of existing users again. */
  readonly rotate?: boolean | undefined
  /** Limits replication factors to the number of brokers, and skips ACLs if the cluster has no authorizer. */
  readonly dev?: boolean | undefined
}

export type ResourceKind =
  'topic' | 'schema' | 'user' | 'acl' | 'quota' | 'queue' | 'sql' | 'connector' | 'sync' | 'view'

export interface Difference {
  readonly field: string
  readonly from?: string | undefined
  readonly to?: string | undefined
}

export interface Risk {
  readonly type: 'data-loss' | 'key-moves' | 'wider-access'
  readonly reason: string
}

/** One change to one resource. `work` is for its adapter and may contain secrets, so it is never printed. */
export interface Step<Work = unknown> {
  readonly action: 'create' | 'update' | 'delete'
  readonly name: string
  /** The name to print, if `name` has a value from the environment. */
  readonly label?: string
  readonly at?: Place
  readonly differences: readonly Difference[]
  readonly risks?: readonly Risk[]
  readonly work: Work
}

/** Receives the findings of an adapter. A problem prevents the whole plan from being applied. */
export interface Findings {
  problem(at: Place | undefined, message: string): void
  warn(at: Place | undefined, message: string): void
}

export interface CheckContext extends Findings {
  /** Whether a connector or a query writes the topic, and so creates it and its schemas. */
  hasWriter(topic: string): boolean
  /** Records that a step depends on a planned resource, so that only applying it can check it. */
  defer(step: Step): void
}

/** An existing resource that the files do not declare, with the step that would delete it. */
export interface Undeclared<Work> {
  readonly step: Step<Work>
  /** The names of which one must start with a declared prefix. */
  readonly names: readonly string[]
  /** The reason why a prune keeps it, although it is within the prefixes. */
  readonly keptBecause?: string | undefined
}

/** Names another resource, or all of a kind that `matches` selects. */
export interface Link {
  readonly kind: ResourceKind
  readonly name: string
  readonly matches?: (name: string) => boolean
  /** Set if the use is only possible. It says why it is not known. */
  readonly doubt?: string
}

/** What a resource uses once the files are applied. */
export interface Uses {
  readonly name: string
  readonly reads?: readonly Link[]
  readonly writes?: readonly Link[]
  /** It stays as long as this resource does. */
  readonly partOf?: Link | undefined
  /** The topic that is deleted with it. */
  readonly ownTopic?: string | undefined
  /** Set for the connector of a view or a sink table, which is deleted with the topic that it reads. */
  readonly isOwnSink?: boolean
}

/** The state of each kind of resource that was read. */
export type Snapshot = ReadonlyMap<ResourceKind, unknown>

/** How much of the cluster to read: the declared resources, also the names of all others, or everything. */
export type Depth = 'declared' | 'names' | 'all'

/** Everything that is specific to one kind of resource. `plan`, `undeclared`, `uses` and `describe` are pure. */
export interface Adapter<State = unknown, Work = unknown> {
  readonly kind: ResourceKind
  readonly section:
    | 'topics'
    | 'schemas'
    | 'users'
    | 'acls'
    | 'quotas'
    | 'queues'
    | 'sql'
    | 'connectors'
    | 'syncs'
    | 'views'
  readonly service: keyof Services
  /** The other services that its declared resources need. */
  readonly alsoNeeds?: readonly (keyof Services)[]
  /** `earlier` has the states of the kinds that were read before. */
  read(services: Services, declaration: Declaration, depth: Depth, earlier?: Snapshot): Promise<State>
  plan(declaration: Declaration, state: State, options: PlanOptions, findings: Findings): Step<Work>[]
  undeclared(declaration: Declaration, state: State): Undeclared<Work>[]
  /** Lists the declared and the existing resources as the nodes of the graph. */
  uses?(declaration: Declaration, state: State): Uses[]
  /** Asks the servers whether they would accept the steps, without changing anything. */
  check?(services: Services, steps: readonly Step<Work>[], context: CheckContext): Promise<void>
  /** Applies steps of one action, and reports the outcome of each. May stop after a failure. */
  apply(services: Services, steps: readonly Step<Work>[], report: Report): Promise<void>
  /** Returns the state as a section of a file. */
  describe(state: State, findings: Findings, nameVariable: typeof variableFor): KafkaFile
}

export type Report = (step: Step, error?: unknown) => void

/** Kafka's controller rejects a request that would write more than 10,000 records. */
const BATCH_WEIGHT_MAX = 2000

/** Sends steps in batches to an admin method that returns one outcome for each. */
export async function inBatches<Each extends Step>(
  steps: readonly Each[],
  send: (batch: Each[]) => Promise<readonly { readonly error: KafkaError | undefined }[]>,
  report: Report,
  weightOf: (step: Each) => number = (step) => 1 + step.differences.length,
): Promise<void> {
  for (let next = 0; next < steps.length;) {
    const batch = [steps[next++]!]
    let weight = weightOf(batch[0]!)
    while (next < steps.length && weight + weightOf(steps[next]!) <= BATCH_WEIGHT_MAX) {
      weight += weightOf(steps[next]!)
      batch.push(steps[next++]!)
    }
    for (const [index, { error }] of (await send(batch)).entries()) report(batch[index]!, error)
  }
}

/** Applies steps one by one, and stops at the first failure. */
export async function inTurn<Each extends Step>(
  steps: readonly Each[],
  send: (step: Each) => Promise<unknown>,
  report: Report,
): Promise<void> {
  for (const step of steps) {
    try {
      await send(step)
    } catch (error) {
      return report(step, error)
    }
    report(step)
  }
}

/** Returns the step that deletes a resource. */
export function deletionOf<Work>(name: string, work: Work, lost?: string): Step<Work> {
  const risks = lost === undefined ? [] : [{ type: 'data-loss' as const, reason: lost }]
  return { action: 'delete', name, differences: [], risks, work }
}

/** Returns the variable that an exported file uses for a secret: `shop-api` and `password` become `SHOP_API_PASSWORD`. */
export function variableFor(owner: string, setting: string): string {
  return `${owner}_${setting}`
    .toUpperCase()
    .replace(/[^A-Z0-9]/g, '_')
    .replace(/^\d/, '_$&')
}

/** Warns of settings that the files leave out and that therefore stay, although a new resource would not have them. */
export function warnOfLeftovers(
  findings: Findings,
  at: Place,
  resource: string,
  settings: readonly string[],
  advice: string,
): void {
  if (settings.length > 0)
    findings.warn(at, `${resource} keeps ${settings.join(', ')}, which the files leave out; ${advice}`)
}

/** Whether a server has rejected a request because the user lacks a permission. */
export function isForbidden(error: unknown): boolean {
  if (!(error instanceof Error)) return false
  const { errorName, code, status } = error as { errorName?: string; code?: unknown; status?: unknown }
  const isRejected = [code, status].some((one) => /^403(\d\d)?$/.test(String(one)))
  return isRejected || errorName?.endsWith('AUTHORIZATION_FAILED') || isForbidden(error.cause)
}
