import { type AclFilter, type Admin, type NewAcl, succeeded } from '@ottla/client'
import {
  type AclResource,
  type AclResourceNames,
  aclConstant,
  aclKey,
  aclResources,
  type ClientRole,
  deleteRules,
  distinctAcls,
  findRules,
  parseOperations,
  parseTypedPrincipal,
  roleOperations,
  rulesOn,
} from '@ottla/operations'
import { Command, Option } from 'commander'
import { OPERATION, resourceOptions } from '../../commands/security/acls.ts'
import { accessOptions, BY_CONTROLLER } from '../../connection/cluster-access.ts'
import { type QuorumAccess, withAnyAdmin } from '../../connection/controller-access.ts'
import { UsageError } from '../../errors/report.ts'
import { collectValues } from '../../flags/value-parsers.ts'
import { print } from '../../output/print-text.ts'
import { printable } from '../../output/printable.ts'
import { askTerminal } from '../../prompts/ask-terminal.ts'
import { checkRanges } from '../../security/range-warnings.ts'
import { requireResources } from '../../security/required-resources.ts'
import { commandTool } from '../runner/command-tool.ts'
import { KAFKA_VERSION } from '../runner/tool-main.ts'

type Switch = 'list' | 'add' | 'remove' | 'producer' | 'consumer' | 'idempotent' | 'force'
type Repeated = 'principal' | 'allowPrincipal' | 'denyPrincipal' | 'allowHost' | 'denyHost' | 'operation'

interface KafkaAclsOptions
  extends QuorumAccess,
    AclResourceNames,
    Partial<Record<Switch, boolean>>,
    Partial<Record<Repeated, readonly string[]>> {
  readonly resourcePatternType: string
}

interface ResourceRules {
  readonly resource: AclResource
  readonly rules: readonly AclFilter[]
}

const PATTERN_TYPES = ['literal', 'prefixed', 'any', 'match'] as const

export const main = commandTool(kafkaAcls, { suggestsHelp: true, failuresTo: 'stdout' })

function kafkaAcls(): Command {
  const patternType = new Option('--resource-pattern-type <type>', 'literal, prefixed, any or match')
  return resourceOptions(accessOptions(new Command('kafka-acls')))
    .version(KAFKA_VERSION)
    .description('List, add and remove ACLs.')
    .option(...BY_CONTROLLER)
    .option('--list', 'list ACLs')
    .option('--add', 'add ACLs')
    .option('--remove', 'remove ACLs')
    .addOption(patternType.default('literal'))
    .option('--principal <principal>', 'list only the ACLs of this principal', collectValues)
    .option('--allow-principal <principal>', 'the principal to allow', collectValues)
    .option('--deny-principal <principal>', 'the principal to deny', collectValues)
    .option('--allow-host <address>', 'the host to allow; defaults to all hosts', collectValues)
    .option('--deny-host <address>', 'the host to deny; defaults to all hosts', collectValues)
    .option(...OPERATION)
    .option('--producer', 'write, describe and create on the topics')
    .option('--consumer', 'read and describe on the topics, and read on the groups')
    .option('--idempotent', 'with --producer: idempotent write on the cluster')
    .option('--force', 'remove without asking')
    .action(async (options) => runKafkaAcls(options))
}

/** Runs kafka-acls. Scripts depend on its standard output and exit code, so both match Kafka's. */
function runKafkaAcls(options: KafkaAclsOptions): Promise<void> {
  const patternType = PATTERN_TYPES.find((type) => type === options.resourcePatternType.toLowerCase())
  if (patternType === undefined) throw new UsageError(`--resource-pattern-type takes ${PATTERN_TYPES.join(', ')}`)
  const mistake = mistakesIn(options).find(([isMade]) => isMade)
  if (mistake !== undefined) throw new UsageError(mistake[1])
  const cluster = options.cluster === true || options.idempotent === true
  const resources = aclResources({ ...options, cluster }, patternType)
  if (options.list) return withAnyAdmin(options, (admin) => list(admin, resources, options.principal))
  const all = requireResources(resources).map((resource) => ({ resource, rules: rulesOf(resource, options) }))
  // With `--producer` or `--consumer`, skip the resources on which that client needs no ACL. Otherwise `--remove` would
  // get no ACLs to match for such a resource, and would delete all of its ACLs.
  const changes = options.producer || options.consumer ? all.filter(({ rules }) => rules.length > 0) : all
  return withAnyAdmin(options, async (admin) => {
    for (const change of changes) await (options.add ? add(admin, change) : remove(admin, change, options))
  })
}

function mistakesIn(options: KafkaAclsOptions): [isMade: unknown, message: string][] {
  const { list, add, remove, producer, consumer, allowPrincipal, denyPrincipal, allowHost, denyHost } = options
  const hasRole = producer || consumer
  const hasPrincipal = allowPrincipal ?? denyPrincipal
  return [
    [[list, add, remove].filter(Boolean).length !== 1, 'give exactly one of --list, --add and --remove'],
    [!options.bootstrapServer && !options.bootstrapController, 'give --bootstrap-server or --bootstrap-controller'],
    [list && (hasRole || hasPrincipal || allowHost || denyHost), '--list takes resources and --principal only'],
    [!list && options.principal, '--principal is for --list; use --allow-principal or --deny-principal'],
    [(add || hasRole) && !hasPrincipal, 'give --allow-principal or --deny-principal'],
    [add && /^(any|match)$/i.test(options.resourcePatternType), '--add takes literal and prefixed patterns only'],
    [
      hasRole && (options.operation || denyPrincipal || denyHost),
      '--producer and --consumer cannot be used with --operation, --deny-principal or --deny-host',
    ],
    [hasRole && !options.topic, '--producer and --consumer need a --topic'],
    [options.idempotent && !producer, '--idempotent needs --producer'],
    [
      consumer && (!options.group || (!producer && (options.cluster || options.transactionalId))),
      '--consumer needs a --group, and takes no --cluster or --transactional-id',
    ],
  ]
}

function rulesOf(resource: AclResource, options: KafkaAclsOptions): AclFilter[] {
  const roles: ClientRole[] = options.producer ? ['producer', 'topic-creator'] : []
  if (options.idempotent) roles.push('idempotent-producer')
  if (options.consumer) roles.push('consumer')
  const operations =
    roles.length > 0
      ? roleOperations(roles, resource.resourceType)
      : parseOperations(options.operation ?? ['all'], resource.resourceType)
  const of = (permission: 'allow' | 'deny') =>
    rulesOn(resource, operations, {
      permission,
      principals: (options[`${permission}Principal`] ?? []).map(parseTypedPrincipal),
      hosts: options[`${permission}Host`],
    })
  return distinctAcls([...of('allow'), ...of('deny')])
}

async function list(admin: Admin, resources: readonly AclResource[], principals?: readonly string[]): Promise<void> {
  const acls = await findRules(admin, resources.length === 0 ? [{}] : resources)
  await checkRanges(admin, acls)
  for (const principal of principals?.map(parseTypedPrincipal) ?? [undefined]) {
    if (principal !== undefined) print(`ACLs for principal \`${printable(principal)}\``)
    const byResource = new Map<string, string>()
    for (const acl of acls.filter((each) => principal === undefined || each.principal === principal)) {
      const pattern = patternText(acl)
      byResource.set(pattern, `${byResource.get(pattern) ?? ''}\t${entryText(acl)}\n`)
    }
    for (const [pattern, entries] of byResource) print(`Current ACLs for resource \`${pattern}\`:\n${entries}`)
  }
}

async function add(admin: Admin, { resource, rules }: ResourceRules): Promise<void> {
  const existing = new Set((await admin.acls.list(resource)).map(aclKey))
  const pattern = patternText(resource)
  for (const rule of rules.filter((each) => existing.has(aclKey(each)))) {
    print(`Acl (pattern=${pattern}, entry=${entryText(rule)}) already exists.`)
  }
  const missing = rules.filter((rule) => !existing.has(aclKey(rule)))
  if (missing.length === 0) return
  print(`Adding ACLs for resource \`${pattern}\`: \n ${entriesText(missing)}\n`)
  const added = succeeded(await admin.acls.create(missing as NewAcl[])).map(({ acl }) => acl)
  await checkRanges(admin, added)
}

async function remove(admin: Admin, { resource, rules }: ResourceRules, { force }: KafkaAclsOptions): Promise<void> {
  if (!force) {
    const what = rules.length === 0 ? 'delete all ACLs for' : `remove ACLs: \n ${entriesText(rules)} \n from`
    print(`Are you sure you want to ${what} resource filter \`${patternText(resource)}\`? (y/n)`)
    if (!process.stdin.isTTY) throw new UsageError('standard input is not a terminal; --force removes without asking')
    if ((await askTerminal('', 'shown')).trim().toLowerCase() !== 'y') return
  }
  await deleteRules(admin, rules.length === 0 ? [resource] : rules)
}

function patternText({ resourceType, resourceName, patternType }: AclFilter): string {
  const [type, pattern] = [resourceType!, patternType!].map(aclConstant)
  return `ResourcePattern(resourceType=${type}, name=${printable(resourceName!)}, patternType=${pattern})`
}

function entryText({ principal, host, operation, permission }: AclFilter): string {
  const [operationName, permissionName] = [operation!, permission!].map(aclConstant)
  return printable(
    `(principal=${principal}, host=${host}, operation=${operationName}, permissionType=${permissionName})`,
  )
}

function entriesText(rules: readonly AclFilter[]): string {
  return rules.map((rule) => `\t${entryText(rule)}`).join('\n')
}
