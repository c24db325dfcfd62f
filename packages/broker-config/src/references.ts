import { ConfigProviderError, type ConfigProviders, type ResolvedTexts } from '@ottla/platform'
import type { SettingTexts } from '@ottla/platform/config'

/** Builds the providers that `config.providers` names, such as `nodeConfigProviders` of `@ottla/platform/node`. */
export type ProvidersOf = (texts: SettingTexts) => ConfigProviders

/** Replaces `${provider:...}` in the operator's own settings. */
export function resolveReferences(
  texts: SettingTexts,
  providersOf: ProvidersOf | undefined,
): ResolvedTexts | { readonly problem: string } {
  if (providersOf === undefined) {
    const name = [...texts.keys()].find((each) => hasReference(texts.get(each)!, [texts]))
    if (name === undefined) return { texts: new Map(texts), secrets: [] }
    return { problem: `${name} refers to a config provider, and this program has passed no providersOf` }
  }
  try {
    // A provider that no setting refers to is not built, so a class of another vendor that is not used stops nothing.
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

/** Whether the text refers to a provider that one of these layers of settings names. */
export function hasReference(text: string, layers: readonly SettingTexts[]): boolean {
  return configProviders(layers).some((provider) => text.includes(`\${${provider}:`))
}

/** A message about a bad value must not show what a provider has returned. */
export function withoutSecrets(message: string, secrets: readonly string[]): string {
  return secrets.reduce((text, secret) => text.replaceAll(secret.trim() || secret, '[redacted]'), message)
}

function configProviders(layers: readonly SettingTexts[]): string[] {
  return layers.flatMap((texts) =>
    (texts.get('config.providers') ?? '').split(',').flatMap((name) => name.trim() || []),
  )
}
