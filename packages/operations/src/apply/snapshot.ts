import { InputError } from '@ottla/record-io'
import { stringify } from 'yaml'
import {
  type Adapter,
  type Depth,
  isForbidden,
  type ResourceKind,
  type Services,
  type Snapshot,
  variableFor,
} from './adapter.ts'
import { Declaration } from './declaration.ts'
import { acls } from './kinds/acls.ts'
import { connectors } from './kinds/connectors.ts'
import { queues } from './kinds/queues.ts'
import { quotas } from './kinds/quotas.ts'
import { schemas } from './kinds/schemas.ts'
import { sql } from './kinds/sql.ts'
import { syncs } from './kinds/syncs.ts'
import { topics } from './kinds/topics.ts'
import { users } from './kinds/users.ts'
import { views } from './kinds/views.ts'

/**
 * In the order of their changes, unless the graph needs another. ACLs follow topics, because a topic's first ACL can lock
 * out the caller. Syncs are read after views, which tell them their tables.
 */
export const adapters: readonly Adapter[] = [
  topics,
  schemas,
  users,
  acls,
  quotas,
  queues,
  sql,
  connectors,
  views,
  syncs,
]

const SERVICE_NAMES = {
  client: 'a broker',
  registry: 'a schema registry',
  connect: 'a Connect worker',
  sql: 'a SQL server',
  databases: 'the drivers of databases',
}

/** Lists the servers that the declared resources need. */
export function servicesNeededBy(declaration: Declaration): (keyof Services)[] {
  return adapters
    .filter(({ section }) => declaration[section].size > 0)
    .flatMap(({ service, alsoNeeds = [] }) => [service, ...alsoNeeds])
}

/** Reads the cluster. The caller needs no permissions on kinds that the files do not have. */
export async function readSnapshot(
  services: Services,
  declaration: Declaration,
  depth: Depth,
  warnings: string[],
): Promise<Snapshot> {
  const snapshot = new Map<ResourceKind, unknown>()
  for (const adapter of adapters) {
    const { kind, section, service } = adapter
    const [first] = declaration[section].values()
    const missing = [service, ...(adapter.alsoNeeds ?? [])].find((one) => services[one] === undefined)
    if (first !== undefined && missing !== undefined)
      throw new InputError(`${first.at()}: this needs ${SERVICE_NAMES[missing]}, but none was given`)
    if (services[service] !== undefined && (first !== undefined || depth !== 'declared')) {
      try {
        snapshot.set(kind, await adapter.read(services, declaration, depth, snapshot))
      } catch (error) {
        if (first !== undefined || !isForbidden(error)) throw error
        warnings.push(`the section ${section} is left out, because this user may not list it`)
      }
    }
  }
  return snapshot
}

/** Returns the resources of a cluster in the format of the files, with variables in place of secrets. */
export async function describeCurrent(services: Services) {
  const warnings: string[] = []
  const snapshot = await readSnapshot(services, new Declaration(), 'all', warnings)
  const variables = new Set<string>()
  // The users shop-api and shop.api must not share a password.
  const nameVariable = (owner: string, setting: string) => {
    let name = variableFor(owner, setting)
    for (let number = 2; variables.has(name); number++) name = variableFor(owner, `${setting}_${number}`)
    variables.add(name)
    return name
  }
  const note = (_at: unknown, message: string) => warnings.push(message)
  const sections = adapters
    .filter(({ kind }) => snapshot.has(kind))
    .flatMap((adapter) =>
      Object.entries(adapter.describe(snapshot.get(adapter.kind), { problem: note, warn: note }, nameVariable)),
    )
  const file = Object.fromEntries(sections.filter(([, resources]) => Object.keys(resources ?? {}).length > 0))
  return { file, yaml: stringify(file, { lineWidth: 0, aliasDuplicateObjects: false }), warnings }
}
