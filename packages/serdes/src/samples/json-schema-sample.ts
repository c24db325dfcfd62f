import type { ReferencedSchema } from '../schema.ts'
import { SAMPLE_UUID, type SampleLimits } from './sample-limits.ts'

type Keywords = Readonly<Record<string, unknown>>

interface SampleOptions {
  readonly references: readonly ReferencedSchema[]
  readonly nowMs: number
  readonly limits: SampleLimits
}

const isObject = (value: unknown): value is Keywords =>
  typeof value === 'object' && value !== null && !Array.isArray(value)
const listOf = (value: unknown): readonly unknown[] => (Array.isArray(value) ? value : [])
const STRING_LENGTH_MAX = 100

/**
 * Builds a sample value for a JSON Schema. It is only a starting point: patterns and conditions may still reject it.
 */
export function jsonSchemaSample(text: string, { references, nowMs, limits }: SampleOptions): unknown {
  const documents = new Map<string, unknown>(references.map(({ name, text }) => [name, JSON.parse(text)]))
  const sample = (schema: unknown, document: unknown): unknown =>
    isObject(schema) ? limits.enter(schema, () => build(schema, document)) : null

  const build = (schema: Keywords, document: unknown): unknown => {
    if (Object.hasOwn(schema, 'const')) return schema.const
    const given = listOf(schema.examples)[0] ?? schema.default ?? listOf(schema.enum)[0]
    if (given !== undefined) return given
    if (typeof schema.$ref === 'string') {
      const [name = '', pointer = ''] = schema.$ref.split('#')
      const target = name === '' ? document : documents.get(name)
      return sample(followPointer(target, pointer), target)
    }
    const type = [schema.type].flat().find((one) => one !== 'null') ?? (schema.properties ? 'object' : undefined)
    const choice = listOf(schema.oneOf ?? schema.anyOf).find((one) => !isObject(one) || one.type !== 'null')
    const parts = [...listOf(schema.allOf), ...(choice === undefined ? [] : [choice])].map((part) =>
      sample(part, document),
    )
    if (type === 'object' || (type === undefined && parts.some(isObject))) {
      const properties = Object.entries(isObject(schema.properties) ? schema.properties : {}).filter(
        ([, one]) => one !== false,
      )
      const own = properties.map(([name, property]) => [name, sample(property, document)])
      return Object.fromEntries([...parts.filter(isObject).flatMap(Object.entries), ...own])
    }
    if (type === 'array') {
      const items = [schema.prefixItems ?? schema.items ?? []].flat()
      return items.map((item) => sample(item, document)).filter((item) => item !== undefined)
    }
    if (type === undefined) return parts.length > 0 ? parts[0] : null
    return type === 'string' ? sampleString(schema, nowMs) : type === 'boolean' ? false : sampleNumber(schema)
  }

  const root: unknown = JSON.parse(text)
  return sample(root, root) ?? null
}

function followPointer(document: unknown, pointer: string): unknown {
  let found = document
  for (const step of pointer.split('/').slice(1)) {
    const name = step.replaceAll('~1', '/').replaceAll('~0', '~')
    found = Object.hasOwn(Object(found), name) ? (found as Keywords)[name] : undefined
  }
  return found
}

function sampleString({ format, minLength = 0 }: Keywords, nowMs: number): string {
  const time = new Date(nowMs).toISOString()
  const byFormat = {
    'date-time': time,
    date: time.slice(0, 10),
    time: time.slice(11),
    uuid: SAMPLE_UUID,
    email: 'name@example.com',
    uri: 'https://example.com',
  }
  return (
    new Map(Object.entries(byFormat)).get(String(format)) ??
    'x'.repeat(Math.min(Math.max(Number(minLength), 0), STRING_LENGTH_MAX))
  )
}

function sampleNumber({ minimum, exclusiveMinimum, maximum }: Keywords): number {
  if (typeof exclusiveMinimum === 'number') return Math.floor(exclusiveMinimum) + 1
  if (typeof minimum === 'number') return exclusiveMinimum === true ? minimum + 1 : minimum
  return typeof maximum === 'number' ? Math.min(maximum, 0) : 0
}
