import { ConfigProviderError, type ConfigProviders, type ResolvedTexts } from '@ottla/platform'
import type { SettingTexts } from '@ottla/platform/config'

/** Builds the providers that `config.providers` names, such as `nodeConfigProviders` of `@ottla/platform/node`. */
export type ProvidersOf = (texts: SettingTexts) => ConfigProviders

/** Resolves `${provider:...}` references in the static settings, which come from the operator. */
export function resolveReferences(
  texts: SettingTexts,
  providersOf: ProvidersOf | undefined,
): ResolvedTexts | { readonly problem: string } {
  if (providersOf === undefined) {
    const name = [...texts.keys()].find((each) => hasReference(texts.get(each)!, [texts]))
    if (name === undefined) return { texts: new Map(texts), secrets: [] }
    return { problem: `${name} refers to a config provider, but the application did not pass the providersOf option` }
  }
  try {
    // Build only the providers that a setting refers to, so that an unused third-party provider class does not prevent
    // startup.
    const isUsed = (provider: string) => [...texts.values()].some((text) => text.includes(`\${${provider}:`))
    const providers = providersOf(
      new Map([...texts, ['config.providers', configProviders([texts]).filter(isUsed).join()]]),
    )
    const resolved = providers.resolve(texts, 'operator')
    return { ...resolved, texts: new Map([...resolved.texts].map(([name, text]) => [name, text.trim()])) }
  } catch (error) {
    if (!(error instanceof ConfigProviderError)) throw error
    return { problem: error.message }
  }
}

/** Whether a value refers to a config provider that is declared in any of `layers`. */
export function hasReference(text: string, layers: readonly SettingTexts[]): boolean {
  return configProviders(layers).some((provider) => text.includes(`\${${provider}:`))
}

/** Redacts the values returned by config providers from an error message. */
export function withoutSecrets(message: string, secrets: readonly string[]): string {
  return secrets.reduce((text, secret) => text.replaceAll(secret.trim() || secret, '[redacted]'), message)
}

function configProviders(layers: readonly SettingTexts[]): string[] {
  return layers.flatMap((texts) =>
    (texts.get('config.providers') ?? '').split(',').flatMap((name) => name.trim() || []),
  )
}
