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

/** Functions that Confluent adds to the language, by the formats that they ask for. */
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
 * Such calls run an expression for each item, or make a text many times as long, and one may follow the other. All else takes time by
 * the length of the rule.
 */
const mayBeLong = /\.\s*(all|exists|exists_one|existsOne|filter|map|format|join|replace|split)\s*\(/

/** `message` is the value. */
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

/** `value` is the field, and `message` the record that it is in. */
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

/** `guard; expression`: where the guard does not hold, the rule leaves values as they are. */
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

/** All messages of the file and of those that it imports. */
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

/** Whole numbers are others than those with a fraction, for which JavaScript has one type. */
function asCel(value: unknown, type: string): unknown {
  return typeof value === 'number' && (type === 'INT' || type === 'LONG') ? BigInt(value) : value
}

function fromCel(cel: Cel, value: unknown): unknown {
  if (typeof value === 'bigint') return Number.isSafeInteger(Number(value)) ? Number(value) : value
  if (cel.isCelUint(value)) return fromCel(cel, value.value)
  if (cel.isCelList(value)) return [...value].map((one) => fromCel(cel, one))
  if (cel.isCelMap(value)) return Object.fromEntries([...value].map(([key, one]) => [String(key), fromCel(cel, one)]))
  // What Protobuf-ES reflects on.
  if (typeof value === 'object' && value !== null && 'message' in value && 'desc' in value) return value.message
  return value
}

function isOfFormat(name: (typeof formatTests)[keyof typeof formatTests], text: string): boolean {
  const format = formats.default.get(name)
  const test = typeof format === 'object' && 'validate' in format ? format.validate : format
  if (test instanceof RegExp) return withinLimit(() => test.test(text))
  return typeof test === 'function' && (test as (text: string) => boolean)(text)
}
