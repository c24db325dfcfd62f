import type { CelInput } from '@bufbuild/cel'
import { createRegistry, type DescFile, type Message, type Registry } from '@bufbuild/protobuf'
import { reflect } from '@bufbuild/protobuf/reflect'
import formats from 'ajv-formats'
import type { Rule } from '../../data-contract.ts'
import { forFields } from './field-rule.ts'
import type { Cel } from './optional-libraries.ts'
import { fieldsOf, RuleError, type RulePlace, type RuleRun } from './rule-context.ts'
import { withinLimit } from './time-limit.ts'

type Variables = Record<string, unknown>
type Evaluate = (variables: Variables) => unknown

/** The functions that Confluent adds to CEL, with the string format that each one tests. */
const formatTests = {
  isEmail: 'email',
  isHostname: 'hostname',
  isIpv4: 'ipv4',
  isIpv6: 'ipv6',
  isUri: 'uri',
  isUriRef: 'uri-reference',
  isUuid: 'uuid',
} as const

const functionsOf = ({ strings, celMethod, CelScalar }: Cel) => [
  ...strings,
  ...Object.entries(formatTests).map(([name, format]) =>
    celMethod(name, CelScalar.STRING, [], CelScalar.BOOL, function () {
      return isOfFormat(format, this)
    }),
  ),
]

/**
 * Matches calls of the CEL functions that loop over items or can multiply a string's length. An expression with such a
 * call needs a time limit; any other expression takes time proportional to its length.
 */
const mayBeLong = /\.\s*(all|exists|exists_one|existsOne|filter|map|format|join|replace|split)\s*\(/

/** Compiles a CEL rule for whole values. The expression sees the value as `message`. */
export function celRule(cel: Cel, rule: Rule, place: RulePlace): RuleRun {
  const registry = registryOf(place)
  const evaluate = compile(cel, rule, registry)
  const fields = fieldsOf(place)
  return (value) => {
    const message = fields(value, (one, { type }) => (registry === undefined ? asCel(one, type) : one))
    const result = evaluate({ message: registry === undefined ? message : reflected(message, registry) })
    return result === undefined ? value : result
  }
}

/** Compiles a CEL rule for fields. The expression sees the field as `value` and its record as `message`. */
export function celFieldRule(cel: Cel, rule: Rule, place: RulePlace): RuleRun {
  const registry = registryOf(place)
  const evaluate = compile(cel, rule, registry)
  return forFields(rule, place, (value, { fullName, name, type, tags, message: owner }) => {
    if (type === 'ENUM' || type === 'FIXED') return value
    const message = registry === undefined ? owner : reflected(owner, registry)
    const variables = { value: asCel(value, type), fullName, name, typeName: type, tags: [...tags], message }
    const result = evaluate(variables)
    if (rule.kind !== 'CONDITION') {
      if (result === undefined) return value
      return typeof value === 'bigint' && typeof result === 'number' ? BigInt(result) : result
    }
    if (result === false) throw new RuleError(`${fullName}: ${rule.doc ?? `${rule.expr} does not hold`}`)
    return value
  })
}

/** Compiles `guard; expression`. If the optional guard is false, the rule leaves the value unchanged. */
function compile(cel: Cel, { expr = '', kind }: Rule, registry: Registry | undefined): Evaluate {
  const environment = cel.celEnv({ funcs: functionsOf(cel), ...(registry !== undefined && { registry }) })
  const evaluator = (text: string): Evaluate => {
    const program = cel.plan(environment, cel.parse(text))
    const run = (variables: Variables) => program(variables as Record<string, CelInput>)
    const isBounded = !mayBeLong.test(text)
    return (variables) => {
      const result = isBounded ? run(variables) : withinLimit(() => run(variables))
      if (cel.isCelError(result)) throw new RuleError(`${text.trim()}: ${result.message}`)
      return fromCel(cel, result)
    }
  }
  const end = expr.indexOf(';')
  const guard = end < 0 || expr.slice(0, end).trim() === '' ? undefined : evaluator(expr.slice(0, end))
  const main = evaluator(expr.slice(end + 1))
  return (variables) => {
    if (guard?.(variables) === false) return kind === 'CONDITION' ? true : undefined
    return main(variables)
  }
}

/** Builds a Protobuf registry of the value's file and its imports. Undefined for other formats. */
function registryOf({ values: { message } }: RulePlace): Registry | undefined {
  if (message === undefined) return undefined
  const files = new Set<DescFile>()
  const add = (file: DescFile): void => {
    if (files.has(file)) return
    files.add(file)
    file.dependencies.forEach(add)
  }
  add(message.file)
  return createRegistry(...files)
}

function reflected(value: unknown, registry: Registry): unknown {
  const message = value as Message
  return reflect(registry.getMessage(message.$typeName)!, message)
}

/** Converts integer fields to bigint, because CEL distinguishes int from double and JavaScript does not. */
function asCel(value: unknown, type: string): unknown {
  return typeof value === 'number' && (type === 'INT' || type === 'LONG') ? BigInt(value) : value
}

function fromCel(cel: Cel, value: unknown): unknown {
  if (typeof value === 'bigint') return Number.isSafeInteger(Number(value)) ? Number(value) : value
  if (cel.isCelUint(value)) return fromCel(cel, value.value)
  if (cel.isCelList(value)) return [...value].map((one) => fromCel(cel, one))
  if (cel.isCelMap(value)) return Object.fromEntries([...value].map(([key, one]) => [String(key), fromCel(cel, one)]))
  // Unwrap a reflected Protobuf-ES message.
  if (typeof value === 'object' && value !== null && 'message' in value && 'desc' in value) return value.message
  return value
}

function isOfFormat(name: (typeof formatTests)[keyof typeof formatTests], text: string): boolean {
  const format = formats.default.get(name)
  const test = typeof format === 'object' && 'validate' in format ? format.validate : format
  if (test instanceof RegExp) return withinLimit(() => test.test(text))
  return typeof test === 'function' && (test as (text: string) => boolean)(text)
}
