import { ConfigError } from '@ottla/connect-data'
import { ConfigProviderError, type ConfigProviders, isSecretSetting } from '@ottla/platform'
import type { Properties } from '../config/config-def.ts'
import { definedEntries } from '../config/properties.ts'
import type { Plugins } from '../runtime/plugins.ts'
import { HIDDEN, redact } from '../runtime/redaction.ts'

/** Settings with their `${provider:path:key}` references resolved. They must be passed only to the connector. */
export interface Resolved {
  readonly properties: Properties
  /**
   * The values from config providers, and all passwords. They are sorted longest first, so that redaction leaves no
   * fragment of a secret.
   */
  readonly secrets: readonly string[]
}

/**
 * The minimum length of a value that is redacted. Redacting a shorter one, such as a task count from the environment,
 * would garble every message.
 */
const SECRET_LENGTH_MIN = 3
const SECRET_NAME = /(password|secret|jaas\.config|keystore\.key|user\.info)$/i
const REFERENCE = /\$\{[^{}]*\}/g

export function isSecretName(name: string): boolean {
  return SECRET_NAME.test(name)
}

/**
 * Resolves config provider references for connectors, and keeps the resolved values out of everything that is stored or
 * shown.
 */
export class Secrets {
  readonly #providers: ConfigProviders
  readonly #plugins: Plugins

  constructor(providers: ConfigProviders, plugins: Plugins) {
    this.#providers = providers
    this.#plugins = plugins
  }

  /** Also replaces older names, and adds defaults. Throws a ConfigError for a reference that cannot be resolved. */
  resolve(given: Properties): Resolved {
    const raw = this.#plugins.complete(given)
    try {
      const { texts, secrets } = this.#providers.resolve(definedEntries(raw), 'network')
      const declared = this.#plugins.listPasswords(raw)
      const passwords = [...texts].filter(([name]) => declared.has(name) || isSecretName(name))
      const all = [...secrets, ...passwords.map(([, value]) => value)].map((secret) => secret.trim())
      const distinct = [...new Set(all)].filter(({ length }) => length >= SECRET_LENGTH_MIN)
      return {
        properties: Object.fromEntries(texts),
        secrets: distinct.sort((one, other) => other.length - one.length),
      }
    } catch (cause) {
      throw cause instanceof ConfigProviderError ? new ConfigError(cause.message, { cause }) : cause
    }
  }

  /**
   * Hides the secrets in the settings of a connector or of one of its tasks, for a user who may only describe it. That
   * includes a URL with a login or a key, and a secret of `connector` that was copied into another setting.
   */
  mask(settings: Properties, connector: Properties): Properties {
    const declared = this.#plugins.listPasswords(connector)
    // Masking a value that is no secret does no harm, so it goes further than redaction.
    const isSecret = (name: string, value: string) => declared.has(name) || isSecretSetting(name, value)
    const secrets = definedEntries(connector).flatMap(([name, value]) =>
      isSecret(name, value) && value.length >= SECRET_LENGTH_MIN && !/^(true|false)$/i.test(value) ? [value] : [],
    )
    const masked = definedEntries(settings).map(([name, value]) => [
      name,
      isSecret(name, value) ? HIDDEN : redact(value, secrets),
    ])
    return Object.fromEntries(masked)
  }

  /**
   * Resolves a connector's settings, and also returns a function that restores the references in its task configs
   * (CVE-2019-12399). That covers a secret inside a longer value, and a secret that the connector copied to another
   * setting.
   */
  resolveReversibly(given: Properties): Resolved & { readonly conceal: (task: Properties) => Properties } {
    const raw = this.#plugins.complete(given)
    const resolved = this.resolve(raw)
    const written = definedEntries(raw).flatMap(([, text]) => text.match(REFERENCE) ?? [])
    const references = written
      .map((reference) => ({ reference, secret: this.resolve({ reference }).secrets[0] ?? '' }))
      .filter(({ secret }) => secret !== '')
      .sort((one, other) => other.secret.length - one.secret.length)
    const restore = (text: string, index: number): string => {
      const next = references[index]
      if (next === undefined) return text
      return text
        .split(next.secret)
        .map((part) => restore(part, index + 1))
        .join(next.reference)
    }
    const concealed = ([name, text]: [string, string]) => [
      name,
      text === resolved.properties[name] ? raw[name] : restore(text, 0),
    ]
    return { ...resolved, conceal: (task) => Object.fromEntries(definedEntries(task).map(concealed)) }
  }
}
