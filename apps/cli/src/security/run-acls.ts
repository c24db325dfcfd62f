import { type Acl, type AclFilter, succeeded } from '@ottla/client'
import {
  type AclResourceNames,
  aclResources,
  type ClientRole,
  deleteRules,
  distinctAcls,
  findRules,
  listStreamsNeeds,
  type Needs,
  parseAclHost,
  parseOperations,
  parsePrincipal,
  type RuleResource,
  requireEnforcedRanges,
  roleOperations,
  rulesOn,
} from '@ottla/operations'
import { listServiceNeeds, listTeamNeeds } from '@ottla/operations/internal/team-rules'
import { aclHostOf, bindingOf, describeAcl, isAddressRange, WILDCARD } from '@ottla/security/acl'
import { type QuorumAccess, withAnyAdmin } from '../connection/controller-access.ts'
import { InputError, UsageError } from '../errors/report.ts'
import { counted } from '../output/amounts.ts'
import { type OutputFormat, printOutcome, printRows } from '../output/format.ts'
import { printable } from '../output/printable.ts'
import { type ConfirmOptions, isConfirmed, willAsk } from '../prompts/confirm.ts'
import { explainRights, type PolicyFlags, policyOptionsOf } from './explain-rights.ts'
import { checkRanges } from './range-warnings.ts'
import { requireResources } from './required-resources.ts'

/** The actions of `ottla acls`. */

export interface AclsOptions extends QuorumAccess, AclResourceNames, PolicyFlags, ConfirmOptions {
  readonly operation?: readonly string[]
  readonly host?: readonly string[]
  readonly prefixed?: boolean
  readonly create?: boolean
  readonly remove?: boolean
  readonly applicationId: string
  readonly inputTopic: readonly string[]
  readonly outputTopic?: readonly string[]
  readonly prefix: readonly string[]
  readonly sqlServiceId?: string
  readonly output: OutputFormat
}

export function list(principal: string | undefined, options: AclsOptions): Promise<void> {
  const filters = filtersOf(principal, aclResources(options, 'match'))
  const columns = [
    'principal',
    'permission',
    'operation',
    'resourceType',
    'patternType',
    'resourceName',
    'host',
  ] as const
  return withAnyAdmin(options, async (admin) => {
    const acls = await findRules(admin, filters)
    printRows(acls, columns, options.output)
    await checkRanges(admin, acls)
  })
}

export function allow(principal: string, options: AclsOptions): Promise<void> {
  return write({ permission: 'allow', principal, needs: namedNeeds(options) }, options)
}

export function deny(principal: string, options: AclsOptions): Promise<void> {
  return write({ permission: 'deny', principal, needs: namedNeeds(options) }, options)
}

/** Adds a producer's ACLs. Write permission on a topic is enough for idempotent writes. */
export function producer(principal: string, options: AclsOptions): Promise<void> {
  return allowRoles(principal, options.create ? ['producer', 'topic-creator'] : ['producer'], options)
}

export function consumer(principal: string, options: AclsOptions): Promise<void> {
  return allowRoles(principal, ['consumer'], options)
}

function allowRoles(principal: string, roles: readonly ClientRole[], options: AclsOptions): Promise<void> {
  const needs: Needs = patternsOf(options).map((one) => [[one], roleOperations(roles, one.resourceType)])
  return write({ permission: 'allow', principal, needs }, options)
}

export function streams(principal: string, options: AclsOptions): Promise<void> {
  return write({ permission: 'allow', principal, needs: listStreamsNeeds(options) }, options)
}

export function team(principal: string, options: AclsOptions): Promise<void> {
  return write({ permission: 'allow', principal, needs: options.prefix.flatMap(listTeamNeeds) }, options)
}

export function services(principal: string, options: AclsOptions): Promise<void> {
  const needs = listServiceNeeds(options.prefix, options.sqlServiceId)
  return write({ permission: 'allow', principal, needs }, options)
}

export function remove(principal: string | undefined, options: AclsOptions): Promise<void> {
  const resources = patternsOf(options)
  if (principal === undefined && resources.length === 0) throw new UsageError('name a principal or a resource')
  return removeMatches(filtersOf(principal, resources), options)
}

export function why(principal: string | undefined, options: AclsOptions): Promise<void> {
  const resources = requireResources(aclResources(options, 'match'))
  const asked = { principal: principal && parsePrincipal(principal), hosts: options.host?.map(hostOf) }
  return withAnyAdmin(options, async (admin) => {
    const acls = await findRules(admin, resources)
    const policy = { ...(await policyOptionsOf(admin, options)), matchesRanges: await checkRanges(admin, acls) }
    const rows = resources.flatMap((resource) =>
      explainRights({ ...asked, resource, operations: options.operation }, acls, policy),
    )
    const resource = resources.length > 1 ? (['resourceType', 'resourceName'] as const) : []
    printRows(rows, [...resource, 'principal', 'host', 'operation', 'decision', 'because'], options.output)
  })
}

function patternsOf(options: AclsOptions): RuleResource[] {
  const resources = aclResources(options, options.prefixed ? 'prefixed' : 'literal')
  // Kafka would store a pattern that contains `*`, but it would never match.
  const starred = resources.find(
    ({ resourceType, resourceName: name, patternType }) =>
      resourceType === 'topic' && name.includes(WILDCARD) && (name !== WILDCARD || patternType === 'prefixed'),
  )
  if (starred === undefined) return resources
  throw new UsageError(
    `--topic ${starred.resourceName}: * is valid only on its own; for a prefix, omit it and add --prefixed`,
  )
}

function namedNeeds(options: AclsOptions): Needs {
  return requireResources(patternsOf(options)).map((resource) => [
    [resource],
    parseOperations(options.operation!, resource.resourceType),
  ])
}

function filtersOf(principal: string | undefined, resources: readonly AclFilter[]): AclFilter[] {
  const whose = principal === undefined ? {} : { principal: parsePrincipal(principal) }
  return resources.length === 0 ? [whose] : resources.map((resource) => ({ ...resource, ...whose }))
}

function hostOf(text: string): string {
  return parseAclHost(text, '--host')
}

async function write(
  { permission, principal, needs }: { permission: 'allow' | 'deny'; principal: string; needs: Needs },
  options: AclsOptions,
): Promise<void> {
  // Other tools store a host as it was typed, even an invalid one.
  const spellings = (text: string) => (isAddressRange(text) ? text : [text, aclHostOf(text)])
  const hosts = options.remove ? options.host?.flatMap(spellings) : options.host?.map(hostOf)
  const grantees = { permission, principals: [parsePrincipal(principal)], hosts }
  const rules = distinctAcls(
    needs.flatMap(([resources, operations]) => resources.flatMap((each) => rulesOn(each, operations, grantees))),
  )
  if (options.remove) return removeMatches(rules, options)
  if (!options.dryRun || hosts?.some(isAddressRange)) {
    await withAnyAdmin(options, async (admin) => {
      await requireEnforcedRanges(admin, rules)
      if (!options.dryRun) succeeded(await admin.acls.create(rules))
    })
  }
  printRules('add', rules, options)
}

function removeMatches(filters: readonly AclFilter[], options: AclsOptions): Promise<void> {
  return withAnyAdmin(options, async (admin) => {
    const found = options.dryRun || willAsk(options) ? await findRules(admin, filters) : undefined
    if (found?.length === 0) throw new InputError(NO_MATCH)
    if (found !== undefined) {
      if (options.dryRun) return printRules('remove', found, options)
      process.stderr.write(found.map((rule) => `${ruleText(rule)}\n`).join(''))
      await isConfirmed(options, `remove ${counted(found.length, 'rule')}`)
    }
    // After a prompt, only the ACLs that were shown are deleted, not any that were added since.
    const removed = await deleteRules(admin, found ?? filters)
    if (removed.length === 0) throw new InputError(NO_MATCH)
    printRules('remove', removed, options)
  })
}

const NO_MATCH = 'no rule matches (ottla acls list shows the ACLs)'

function printRules(action: 'add' | 'remove', rules: readonly Acl[], { dryRun = false, output }: AclsOptions): void {
  const verb = dryRun ? `would ${action}` : { add: 'added', remove: 'removed' }[action]
  const rows = rules.map((rule) => ({ action, dryRun, ...rule }))
  printOutcome(rules.map((rule) => `${verb}: ${ruleText(rule)}`).join('\n'), rows, output)
}

function ruleText(rule: Acl): string {
  return printable(describeAcl(bindingOf(rule)))
}
