import type { Rule } from '../../data-contract.ts'
import { type FailedRecord, fieldsOf, type RulePlace } from './rule-context.ts'

const REDACTED = '<REDACTED>'

export interface DeadLetter {
  readonly rule: Rule
  readonly place: RulePlace
  readonly record: FailedRecord
  readonly reason: string
}

interface Letter {
  readonly key?: Uint8Array
  readonly value: Uint8Array | null
  readonly headers: { readonly key: string; readonly value: Uint8Array | string | null }[]
}

/**
 * Builds a dead letter in Confluent's format, with the failure in its headers. Consumed bytes are kept as they are; a
 * value being produced is written as JSON.
 */
export function deadLetterOf(letter: DeadLetter): Letter {
  const { rule, place, record, reason } = letter
  const { original, headers } = record
  const bytes = original instanceof Uint8Array ? original : Buffer.from(toJson(redacted(letter)))
  const added = {
    '__rule.name': rule.name,
    '__rule.mode': place.mode,
    '__rule.subject': place.subject,
    '__rule.topic': place.topic,
    '__rule.exception': reason,
  }
  return {
    ...(place.part === 'key' ? { key: bytes, value: null } : { value: bytes }),
    headers: [...headers, ...Object.entries(added).map(([key, value]) => ({ key, value }))],
  }
}

/** Redacts the data that encryption rules would have protected. */
function redacted({ place, record: { original } }: DeadLetter): unknown {
  const { schema } = place
  const rules = schema.ruleSet?.domainRules?.filter(({ type }) => type === 'ENCRYPT') ?? []
  if (schema.ruleSet?.encodingRules?.some(({ type }) => type === 'ENCRYPT_PAYLOAD')) return REDACTED
  if (rules.length === 0) return original
  const isSecret = (tags: ReadonlySet<string>) =>
    rules.some((rule) => (rule.tags ?? []).length === 0 || rule.tags!.some((tag) => tags.has(tag)))
  return fieldsOf(place)(original, (value, { type, tags }) => {
    if (!isSecret(tags) || (type !== 'STRING' && type !== 'BYTES')) return value
    return type === 'STRING' ? REDACTED : Buffer.from(REDACTED)
  })
}

function toJson(value: unknown): string {
  return JSON.stringify(value, (_key, one) => (typeof one === 'bigint' ? String(one) : one))
}
