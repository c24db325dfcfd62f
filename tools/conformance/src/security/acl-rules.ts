import { parseBrokerConfig, singleNodeSettings } from '@ottla/broker'
import { type DiskBroker, listenerSettings } from '@ottla/broker/testing'
import { createAclsApi, deleteAclsApi, describeAclsApi, metadataApi } from '@ottla/protocol/messages'
import * as acl from '@ottla/security/acl'
import { readLines, Tally } from '../operating/recorded-lines.ts'
import { addressOf, Caller, codeText, differenceOf, startSecured, WITH_AUTHORIZER } from './secured-broker.ts'

interface Line {
  readonly set: string
  readonly rules?: readonly string[]
  readonly filter?: string | readonly string[]
  readonly principal: string
  readonly host: string
  readonly operation: acl.AclOperation
  readonly resource: string
  readonly super_users?: string
  readonly allow_everyone_if_no_acl?: boolean
  readonly decision?: string
  readonly answer?: unknown
}

const RULE = /^(\S+) (.*) from (.*) (\S+) on (\S+) (\S+) (.*)$/s
export const EVERY_RULE = filterOf('any null from null ANY on ANY ANY null')

/**
 * Replays `acl-rules.jsonl`. Authorization decisions run directly against `AclPolicy`, and requests run against a
 * broker.
 */
export async function replayAclRules(file: string, only = ''): Promise<boolean> {
  const lines = readLines<Line>(file)
  const base = lines.find(({ set }) => set === 'wire-base')?.rules ?? []
  const tally = new Tally()
  const disk = await startSecured({ ...listenerSettings({ MAIN: 'SASL_PLAINTEXT' }), ...WITH_AUTHORIZER })
  try {
    for (const line of lines.filter(({ set }) => set !== 'wire-base' && new RegExp(only).test(set))) {
      const recorded = line.decision ?? line.answer
      const seen = line.decision === undefined ? await answerTo(line, base, disk) : decide(line)
      const name = `${line.set} ${line.filter ?? line.rules ?? line.super_users}`
      tally.add(name, differenceOf(seen, recorded), knownReason(JSON.stringify(seen), JSON.stringify(recorded)))
    }
  } finally {
    await disk.stop()
  }
  return tally.finish()
}

/** Returns the row of docs/migrate/differences.md that explains a difference, if any. */
function knownReason(seen: string, recorded: string): string | undefined {
  if (recorded === '"IllegalArgumentException"' && seen === '"denied"') return 'A user named *'
  // The recording is of Kafka 4.3.
  if (recorded.includes(' from  READ') && seen.includes('INVALID_REQUEST')) return 'Kafka 4.4 rejects an empty host too'
  const isRejectedAlike = seen === recorded.replaceAll('UNKNOWN_SERVER_ERROR(-1)', 'INVALID_REQUEST(42)')
  return isRejectedAlike ? 'Malformed ACLs and filters' : undefined
}

function decide(line: Line): string {
  const { super_users: superUsers = '', allow_everyone_if_no_acl: allowsIfNoAcl = false, rules = [] } = line
  const { config } = parseBrokerConfig(new Map([...singleNodeSettings, ['super.users', superUsers]]))
  if (config === undefined) return 'start fails: IllegalArgumentException'
  const policy = new acl.AclPolicy({ superUsers: acl.parsePrincipals(superUsers), allowsIfNoAcl }, rules.map(ruleOf))
  const caller = { principal: line.principal, clientHost: line.host }
  const [, first, rest = ''] = /^(\S+) (.*)$/s.exec(line.resource)!
  const verdict =
    first === 'any'
      ? policy.decideForAny(caller, line.operation, rest as acl.ResourceType)
      : policy.decide(caller, line.operation, first as acl.ResourceType, rest)
  return verdict.isAllowed ? 'allowed' : 'denied'
}

async function answerTo(line: Line, base: readonly string[], disk: DiskBroker): Promise<unknown> {
  const admin = await Caller.open(addressOf(disk, 'MAIN'), 'admin')
  const describe = async (filter: acl.AclBindingFilter) => {
    const response = await admin.ask(describeAclsApi, filter)
    if (response === undefined) return 'closed'
    const { errorCode, resources } = response
    const acls = resources.flatMap(({ acls: rules, ...resource }) => rules.map((rule) => ({ ...resource, ...rule })))
    return { error: codeText(errorCode), acls: acls.map(acl.describeAcl).sort() }
  }
  try {
    await admin.must(deleteAclsApi, { filters: [EVERY_RULE] })
    const creations = (line.rules ?? base)
      .map(ruleOf)
      .map((rule) => ({ ...rule, resourcePatternType: rule.patternType }))
    const created = await admin.ask(createAclsApi, { creations })
    if (created === undefined) return 'closed'
    if (line.set === 'create') {
      const errors = created.results.map(({ errorCode }) => codeText(errorCode))
      return Object.fromEntries([
        ['errors', errors],
        ['then', await describe(EVERY_RULE)],
      ])
    }
    if (line.set === 'wire-decision') return await describeShop(admin, disk)
    const filters = [line.filter!].flat().map(filterOf)
    if (line.set === 'describe') return await describe(filters[0]!)
    const deleted = await admin.ask(deleteAclsApi, { filters })
    if (deleted === undefined) return 'closed'
    return deleted.filterResults.map(({ errorCode, matchingAcls }) => ({
      error: codeText(errorCode),
      deleted: matchingAcls.map(acl.describeAcl).sort(),
    }))
  } finally {
    admin.raw.close()
  }
}

async function describeShop(admin: Caller, disk: DiskBroker): Promise<string> {
  const request = { topics: [{ name: 'shop' }], allowAutoTopicCreation: true }
  while ((await admin.ask(metadataApi, request))!.topics[0]!.errorCode !== 0);
  const caller = await Caller.open(addressOf(disk, 'MAIN'), 'caller')
  const response = await caller.ask(metadataApi, request, 9)
  caller.raw.close()
  return codeText(response!.topics[0]!.errorCode)
}

function ruleOf(text: string): acl.AclBinding {
  const [, permission = '', principal = '', host = '', operation = '', type = '', pattern = '', resourceName = ''] =
    RULE.exec(text)!
  const codeOf = (table: Readonly<Record<string, number>>, word: string) =>
    ({ UNKNOWN: 0, ANY: acl.ANY, MATCH: acl.MATCH, ...table })[word.toUpperCase()] ?? Number(word)
  return {
    resourceType: codeOf(acl.resourceTypes, type),
    resourceName,
    patternType: codeOf(acl.patternTypes, pattern),
    principal,
    host,
    operation: codeOf(acl.ruleOperations, operation),
    permissionType: codeOf(acl.permissionTypes, permission),
  }
}

function filterOf(text: string): acl.AclBindingFilter {
  const { resourceType, resourceName, patternType, principal, host, operation, permissionType } = ruleOf(text)
  const orNull = (word: string) => (word === 'null' ? null : word)
  return {
    resourceTypeFilter: resourceType,
    resourceNameFilter: orNull(resourceName),
    patternTypeFilter: patternType,
    principalFilter: orNull(principal),
    hostFilter: orNull(host),
    operation,
    permissionType,
  }
}
