import type { QuotaEntity } from '@ottla/client'
import { messageOf } from '@ottla/platform'
import { InputError } from '@ottla/record-io'
import { parseQuota, quotaEntityText } from '../../configs/quotas.ts'
import { expandUnits } from '../../configs/units.ts'
import { parseAclHost } from '../../security/acl-hosts.ts'
import { aclKey, aclResources, parseOperations, roleOperations, rulesOn } from '../../security/acl-rules.ts'
import { parsePrincipal } from '../../security/principal.ts'
import type { Declaration, DeclaredTopic, Dialect, Place } from '../declaration.ts'
import { identify, isUnterminated, readDialect, splitScript } from '../sql-text.ts'
import type { KafkaFile } from './format.ts'
import { attempt } from './source-document.ts'
import type { Expanded } from './variables.ts'

export type Entry<Section extends keyof KafkaFile> =
  NonNullable<KafkaFile[Section]> extends infer All
    ? All extends readonly (infer Each)[]
      ? Each
      : All[keyof All]
    : never

/** Adds a resource, which must not have been declared before. */
export function declareOnce<T extends { readonly at: Place }>(all: Map<string, T>, name: string, resource: T): void {
  const first = all.get(name)
  if (first !== undefined) throw new InputError(`${resource.at()}: ${name} is already declared at ${first.at()}`)
  all.set(name, resource)
}

export function declareTopic(declaration: Declaration, at: Place, name: string, topic: Entry<'topics'>): void {
  declareOnce(declaration.topics, name, parseTopic(declaration, at, name, topic))
}

export function parseTopic(declaration: Declaration, at: Place, name: string, topic: Entry<'topics'>): DeclaredTopic {
  if (!/^(?!\.\.?$)[\w.-]{1,249}$/.test(name))
    throw new InputError(`${at()}: '${name}' is not a topic name; use up to 249 letters, digits, '.', '_' and '-'`)
  const [partitions, replicationFactor] = [topic?.partitions, topic?.replicationFactor].map((one) => countOf(at, one))
  return { at, partitions, replicationFactor, config: parseSettings(declaration, at, topic?.config) }
}

export function parseSettings(
  declaration: Declaration,
  at: Place,
  given: Readonly<Record<string, string | number | boolean | null>> | null | undefined,
): Record<string, string | null> {
  const settings = Object.entries(given ?? {}).map(([setting, value]) => [
    setting,
    value === null
      ? null
      : attempt(at, () => declaration.convert(setting, value, expandUnits(setting, withoutExponent(String(value))))),
  ])
  return Object.fromEntries(settings)
}

export function countOf(at: Place, value: string | number | undefined): number | undefined {
  if (value !== undefined && Number.isNaN(Number(value))) throw new InputError(`${at()}: ${value} is not an integer`)
  return value === undefined ? undefined : Number(value)
}

/** Helm writes large integers as 6.048e+08, which brokers reject. */
function withoutExponent(text: string): string {
  return /^\d+(\.\d+)?e\+?\d+$/i.test(text) && Number.isSafeInteger(Number(text)) ? String(Number(text)) : text
}

/** Strimzi and Kafka store ACLs that can never match, such as Write on a group. `useless` decides about those. */
export function declareAcls(
  { acls, warnings }: Declaration,
  at: Place,
  entry: Entry<'acls'>,
  useless: 'warn' | 'reject',
): void {
  const skip = (message: string): [] => {
    if (useless === 'reject') throw new InputError(message)
    warnings.push(`${at()}: an ACL without effect is skipped: ${message}`)
    return []
  }
  const list = (value: string | string[] | undefined) => [value ?? []].flat()
  attempt(at, () => {
    const { topic, group, transactionalId, delegationToken, userPrincipal, role, permission = 'allow' } = entry
    const named = Object.entries({ topic, group, transactionalId, delegationToken, userPrincipal })
    const names = Object.fromEntries(named.map(([type, value]) => [type, list(value)]))
    const resources = aclResources({ ...names, cluster: entry.cluster === true }, entry.pattern ?? 'literal')
    if (resources.length === 0) throw new InputError('an ACL needs a resource, such as topic, group or cluster')
    const principals = list(entry.principal).map(parsePrincipal)
    const hosts = list(entry.host ?? '*').map((host) => parseAclHost(host, 'host'))
    for (const resource of resources) {
      const { resourceType, resourceName } = resource
      if (resourceType === 'topic' && resourceName !== '*' && resourceName.includes('*'))
        warnings.push(`${at()}: ${resourceName} matches no topic; remove the * and use a prefix pattern`)
      const words = [...list(entry.operations), ...roleOperations(role === undefined ? [] : [role], resourceType)]
      if (words.length === 0) throw new InputError(`the ACL has no operations for the ${resourceType}`)
      const operations = words.flatMap((word) => {
        try {
          return parseOperations([word], resourceType)
        } catch (error) {
          return skip(messageOf(error))
        }
      })
      for (const acl of rulesOn(resource, operations, { permission, principals, hosts }))
        acls.set(aclKey(acl), { at, acl })
    }
  })
}

export function declareQuota(
  declaration: Declaration,
  at: Place,
  { user, clientId, ip, config }: Entry<'quotas'>,
): void {
  const parts = Object.entries({ user, 'client-id': clientId, ip }).filter(([, name]) => name !== undefined)
  if (parts.length === 0) throw new InputError(`${at()}: a quota needs a user, a clientId or an ip`)
  const entity: QuotaEntity = Object.fromEntries(parts)
  const values = Object.entries(config)
    .filter(([, value]) => value !== undefined)
    .map(([name, value]) => [
      name,
      value === null ? null : attempt(at, () => declaration.convert(name, value, parseQuota(name, String(value)))),
    ])
  declareOnce(declaration.quotas, quotaEntityText(entity), { at, entity, values: Object.fromEntries(values) })
}

export function declareConnector(
  { connectors }: Declaration,
  at: Place,
  name: string,
  entry: Entry<'connectors'>,
): void {
  const config = Object.fromEntries(Object.entries(entry.config).map(([setting, value]) => [setting, String(value)]))
  if (!config['connector.class']) throw new InputError(`${at()}: the connector ${name} needs a connector.class`)
  if ((config.name ?? name) !== name) throw new InputError(`${at()}: the connector ${name} has the name ${config.name}`)
  declareOnce(connectors, name, { at, state: entry.state, config: { ...config, name } })
}

/** `atLine` returns the place of a line of the script. */
export function declareScript(
  { sql, names }: Declaration,
  atLine: (line: number) => Place,
  script: Expanded,
  defaults?: string,
): void {
  const prelude = defaults === undefined ? [] : [`SET 'defaults'='${defaults}';`]
  const [statements, shownStatements] = [splitScript(script.value), splitScript(script.shown)]
  let dialect: Dialect = 'ksqldb'
  for (const [index, { text, line }] of statements.entries()) {
    const at = atLine(line)
    if (isUnterminated(text)) throw new InputError(`${at()}: a quote or a comment of this statement is not closed`)
    dialect = readDialect(text) ?? dialect
    const name = identify(text, dialect)?.key
    // A variable outside quotes can hold whole statements.
    const shown = shownStatements.length === statements.length ? shownStatements[index]!.text : ''
    const [real, written] = [text, shown].map((one) => identify(one, dialect)?.name)
    if (real !== undefined && written !== undefined && real !== written) names.set(real, written)
    // Each job of Flink declares the tables that it uses.
    const earlier = dialect === 'flink' && /^CREATE/i.test(text) ? sql.get(name ?? '') : undefined
    if (
      earlier?.dialect === 'flink' &&
      identify(earlier.text, dialect)!.definition === identify(text, dialect)!.definition
    )
      continue
    if (name !== undefined) declareOnce(sql, name, { at, text, shown, dialect, prelude: [...prelude] })
    else if (/^(SET|UNSET|RESET|ASSERT|ADD\s+JAR|USE)\b/i.test(text)) prelude.push(text)
    else {
      const allowed = 'CREATE STREAM, TABLE, VIEW or TYPE, INSERT INTO ... SELECT, SET, UNSET and ASSERT'
      throw new InputError(`${at()}: this statement does not declare a resource; a file may have ${allowed}`)
    }
  }
}
