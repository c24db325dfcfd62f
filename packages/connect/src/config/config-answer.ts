import { type ConfigDef, type ConfigKey, type Properties, validateConfig } from './config-def.ts'

/** A setting's definition in the format of Connect's REST API. */
export interface ConfigKeyAnswer {
  /** The name of the setting. */
  readonly name: string
  /** The type of the value, such as `STRING` or `INT`. */
  readonly type: string
  /** Whether the setting must be given, because it has no default. */
  readonly required: boolean
  /** The default as a string, or null if there is none. */
  readonly default_value: string | null
  /** How prominently a form should show the setting. */
  readonly importance: string
  /** The description of the setting. */
  readonly documentation: string
  /** The heading under which a form shows the setting. */
  readonly group: string | null
  /** The position of the setting in its group. */
  readonly order_in_group: number
  /** How wide its field in a form should be. */
  readonly width: string
  /** The label of its field in a form. */
  readonly display_name: string
  /** The settings whose meaning depends on this one. */
  readonly dependents: readonly string[]
}

/** A setting's value and validation errors in the format of Connect's REST API. */
export interface ConfigValueAnswer {
  /** The name of the setting. */
  readonly name: string
  /** The value as a string, or null if it has none. */
  readonly value: string | null
  /** The values that a form may offer. */
  readonly recommended_values: readonly string[]
  /** The reasons for which the value is invalid. It is empty for a valid one. */
  readonly errors: readonly string[]
  /** Whether a form should show the setting. */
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
): readonly {
  /** The declaration of the setting. */
  readonly definition: ConfigKeyAnswer
  /** Its value, with any errors. */
  readonly value: ConfigValueAnswer
}[] {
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
