/** The permissions with which teams share a cluster and its services. docs/broker/teams.md explains them. */
import { UsageError } from '@ottla/record-io'
import { aclResources, type Needs } from './acl-rules.ts'

/** The starts of the names that Ottla's services and tools use, and of those that follow `connect-` in a group. */
const RESERVED = [
  '_',
  'connect-',
  'schema-registry',
  'default_',
  'ottla-',
  'sync.',
  'sync-',
  'view.',
  'table-',
  'cluster-',
]
const WORKER_GROUP = 'connect-cluster'

function checkPrefix(prefix: string): string {
  if (!/^[\w.-]+[._-]$/.test(prefix)) {
    throw new UsageError(
      `'${prefix}' is not a valid prefix. End it with a dot, a dash or an underscore, as in shop., so that it does not cover names such as shopping`,
    )
  }
  const reserved = RESERVED.find((one) => one.startsWith(prefix) || prefix.startsWith(one))
  if (reserved === undefined) return prefix
  throw new UsageError(`the prefix ${prefix} overlaps with the names of the services, which start with ${reserved}`)
}

/** Lists the permissions of a team. Tools and services derive some names from the team's, with a start of their own. */
export function listTeamNeeds(prefix: string): Needs {
  const name = checkPrefix(prefix).slice(0, -1)
  const derived = (starts: readonly string[]) => starts.map((start) => start + prefix)
  const prefixed = {
    topic: [prefix, `sync.${name}.`, `view.${name}.`],
    group: [...derived(['', 'connect-', 'ottla-replay:', 'ottla-copy.']), `connect-view.${name}.`],
    transactionalId: derived(['', `${WORKER_GROUP}-`]),
  }
  const ofSync = {
    topic: [`sync.${name}-history`],
    group: [`connect-sync-${name}-source`, `connect-sync-${name}-sink`],
  }
  return [[[...aclResources(prefixed, 'prefixed'), ...aclResources(ofSync, 'literal')], ['all']]]
}

/** Lists the permissions of one login for the registry, Connect, the SQL server and the table server. */
export function listServiceNeeds(prefixes: readonly string[], sqlServiceId = 'default_'): Needs {
  const sql = `_confluent-ksql-${sqlServiceId}`
  const own = {
    topic: [
      '_schemas',
      '_dek_registry_keys',
      'connect-configs',
      'connect-offsets',
      'connect-status',
      `${sqlServiceId}ksql_processing_log`,
    ],
    group: ['schema-registry'],
    transactionalId: [sqlServiceId],
  }
  const ownPrefixes = {
    topic: [sql],
    group: [sql, 'connect-'],
    transactionalId: [sql, 'schema-registry-', `${WORKER_GROUP}-`],
  }
  const ofTeams = prefixes.flatMap((prefix) => [
    checkPrefix(prefix),
    ...['sync', 'view'].map((kind) => `${kind}.${prefix.slice(0, -1)}.`),
  ])
  return [
    [[...aclResources(own, 'literal'), ...aclResources(ownPrefixes, 'prefixed')], ['all']],
    [aclResources({ topic: ofTeams }, 'prefixed'), ['read', 'write', 'describe-configs']],
    // A registry with Kafka logins reads the ACLs.
    [aclResources({ cluster: true }, 'literal'), ['describe']],
  ]
}
