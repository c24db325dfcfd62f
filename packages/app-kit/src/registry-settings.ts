const ofSerializers =
  /^(?:auto\.register\.schemas|use\.latest\.version|latest\.compatibility\.strict|normalize\.schemas|(?:key|value)\.subject\.name\.strategy)$/

/** Settings that a file for Java's clients has for its registry, and no client of Kafka takes. */
export function isRegistrySetting(name: string): boolean {
  return /^(?:schema\.registry|basic\.auth|bearer\.auth)\./.test(name) || ofSerializers.test(name)
}

/** The settings with the kind of each login, which Confluent's clients want to be told, and which is clear where there is a login. */
export function withLoginSources(settings: ReadonlyMap<string, string>): Readonly<Record<string, string>> {
  const has = (name: string) => settings.has(name) || settings.has(`schema.registry.${name}`)
  const isClear = (login: string, source: string) => has(login) && !has(source)
  return {
    ...Object.fromEntries(settings),
    ...(isClear('basic.auth.user.info', 'basic.auth.credentials.source') && {
      'basic.auth.credentials.source': 'USER_INFO',
    }),
    ...(isClear('bearer.auth.token', 'bearer.auth.credentials.source') && {
      'bearer.auth.credentials.source': 'STATIC_TOKEN',
    }),
  }
}
