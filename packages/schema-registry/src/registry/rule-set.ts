import { type Rule, type RuleSet, ruleLists } from '@ottla/serdes/schemas'
import { RegistryError } from './registry-error.ts'

const kinds = ['TRANSFORM', 'CONDITION']
const modes = ['UPGRADE', 'DOWNGRADE', 'UPDOWN', 'WRITE', 'READ', 'WRITEREAD']
const places = ['ALL', 'CLIENT', 'GATEWAY', 'SERVER', 'NONE']
const migrationModes = modes.slice(0, 3)
const NAME_LENGTH_MAX = 256

export function parseRuleSet(given: unknown): RuleSet {
  const fields = objectOf(given, 'ruleSet')
  const lists = ruleLists.flatMap((list) => {
    const rules = fields[list] ?? []
    if (!Array.isArray(rules)) throw invalid(`"${list}" has to be a list of rules`)
    const parsed = rules.map((rule) => parseRule(rule, list))
    const names = parsed.map(({ name }) => name)
    const twice = names.find((name, index) => names.indexOf(name) !== index)
    if (twice !== undefined) throw invalid(`"${list}" has two rules with the name ${twice}`)
    return parsed.length > 0 ? [[list, parsed]] : []
  })
  const enableAt = oneOf(fields.enableAt, places, 'enableAt')
  return { ...Object.fromEntries(lists), ...(enableAt !== undefined && { enableAt }) }
}

/** Merges rule sets. A new rule replaces an old rule of the same name. */
export function mergeRuleSets(old: RuleSet | undefined, next: RuleSet | undefined): RuleSet | undefined {
  if (old === undefined || next === undefined) return next ?? old
  const lists = ruleLists.map((list) => {
    const names = new Set(next[list]?.map(({ name }) => name))
    return [list, [...(old[list] ?? []).filter(({ name }) => !names.has(name)), ...(next[list] ?? [])]]
  })
  return parseRuleSet({ ...old, ...next, ...Object.fromEntries(lists) })
}

/** Parses a rule. Its fields are put in Confluent's order, on which the stored records and the GUID depend. */
function parseRule(given: unknown, list: (typeof ruleLists)[number]): Rule {
  const fields = objectOf(given, `a rule in ${list}`)
  const { name, tags, params, disabled } = fields
  if (typeof name !== 'string' || name.length > NAME_LENGTH_MAX || !/^[A-Za-z_][\w-]*$/.test(name)) {
    const text = `${JSON.stringify(name)} is not a valid name of a rule; use letters, digits, _ and -, at most ${NAME_LENGTH_MAX}`
    throw invalid(text)
  }
  const textIn = (field: string) => {
    const value = fields[field] ?? undefined
    if (value === undefined || typeof value === 'string') return value === undefined ? {} : { [field]: value }
    throw invalid(`"${field}" of rule ${name} has to be a string`)
  }
  const kind = oneOf(fields.kind, kinds, `kind of rule ${name}`)
  const mode = oneOf(fields.mode, modes, `mode of rule ${name}`)
  if (mode !== undefined && migrationModes.includes(mode) !== (list === 'migrationRules')) {
    throw invalid(`rule ${name} has mode ${mode}, which is not allowed in ${list}`)
  }
  return {
    name,
    ...textIn('doc'),
    ...(kind !== undefined && { kind }),
    ...(mode !== undefined && { mode }),
    ...textIn('type'),
    ...(Array.isArray(tags) && tags.length > 0 && { tags: [...new Set(tags.map(String))].sort() }),
    ...((params ?? null) !== null && { params: parseParams(params, name) }),
    ...textIn('expr'),
    ...textIn('onSuccess'),
    ...textIn('onFailure'),
    disabled: disabled === true,
  }
}

function parseParams(given: unknown, rule: string): Readonly<Record<string, string>> {
  const entries = Object.entries(objectOf(given, `"params" of rule ${rule}`))
  const wrong = entries.find(([, value]) => typeof value !== 'string')
  if (wrong !== undefined) throw invalid(`parameter ${wrong[0]} of rule ${rule} has to be a string`)
  return Object.fromEntries(entries.sort(([one], [other]) => (one < other ? -1 : 1))) as Record<string, string>
}

function oneOf(given: unknown, known: readonly string[], name: string): string | undefined {
  if ((given ?? null) === null) return undefined
  const found = known.find((one) => typeof given === 'string' && one === given.toUpperCase())
  if (found === undefined) throw invalid(`${JSON.stringify(given)} is not a valid ${name}; use ${known.join(', ')}`)
  return found
}

function objectOf(given: unknown, name: string): Readonly<Record<string, unknown>> {
  if (typeof given === 'object' && given !== null && !Array.isArray(given)) return given as Record<string, unknown>
  throw invalid(`${name} has to be an object`)
}

function invalid(text: string): RegistryError {
  return new RegistryError('invalidRuleSet', `Invalid rules: ${text}`)
}
