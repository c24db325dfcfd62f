import { type ConfigDef, type ConfigKey, type Properties, validateConfig } from './config-def.ts'

/** A setting's definition in the format of Connect's REST API. */
export interface ConfigKeyAnswer {
  readonly name: string
  readonly type: string
  readonly required: boolean
  readonly default_value: string | null
  readonly importance: string
  readonly documentation: string
  readonly group: string | null
  readonly order_in_group: number
  readonly width: string
  readonly display_name: string
  readonly dependents: readonly string[]
}

/** A setting's value and validation errors in the format of Connect's REST API. */
export interface ConfigValueAnswer {
  readonly name: string
  readonly value: string | null
  readonly recommended_values: readonly string[]
  readonly errors: readonly string[]
  readonly visible: boolean
}

/** Builds the response of `GET /connector-plugins/{name}/config`. */
export function describeConfig(def: ConfigDef): readonly ConfigKeyAnswer[] {
  return Object.entries(def).map(([name, key]) => describeKey(name, key))
}

/** Builds the `configs` array in the response of `PUT /connector-plugins/{name}/config/validate`. */
export function answerConfig(
  def: ConfigDef,
  properties: Properties,
): readonly { readonly definition: ConfigKeyAnswer; readonly value: ConfigValueAnswer }[] {
  return validateConfig(def, properties).map(({ name, value, errors }) => {
    const key = def[name]!
    const shown = key.type === 'PASSWORD' && value !== null ? HIDDEN : textOf(value)
    return {
      definition: describeKey(name, key),
      value: { name, value: shown, recommended_values: key.recommended ?? [], errors, visible: true },
    }
  })
}

const HIDDEN = '[hidden]'

function describeKey(name: string, key: ConfigKey): ConfigKeyAnswer {
  return {
    name,
    type: key.type,
    required: !('default' in key),
    default_value: textOf(key.default),
    importance: key.importance,
    documentation: key.doc,
    group: key.group ?? null,
    order_in_group: key.orderInGroup ?? -1,
    width: key.width ?? 'NONE',
    display_name: key.displayName ?? name,
    dependents: key.dependents ?? [],
  }
}

function textOf(value: unknown): string | null {
  if (value === undefined || value === null) return null
  return Array.isArray(value) ? value.join(',') : String(value)
}
