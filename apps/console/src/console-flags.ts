import { type Command, Option } from 'commander'

/** The options of a console, wherever it runs. */
export interface ConsoleFlags {
  readonly publicUrl?: string
  readonly allowChanges?: boolean
  readonly readOnly?: boolean
  readonly sharedLogin?: boolean
  readonly mask?: string
  readonly registry?: string
  readonly connect?: string
  readonly history?: string
  readonly tlsCertificate?: string
  readonly tlsKey?: string
  readonly oidcIssuer?: string
  readonly oidcClientId?: string
  /** Has no flag, because other users of the machine can read command lines. */
  readonly oidcClientSecret?: string
  readonly oidcScope: string
  readonly oidcParameters?: string
}

const flags = [
  ['--public-url <url>', 'the address by which browsers reach it, where that has a host name or leads through a proxy'],
  ['--allow-changes', 'allow changes beyond loopback or with --public-url, where it is read-only by default'],
  ['--read-only', 'refuse all changes'],
  ['--shared-login', 'no sign-in: every visitor acts with the login or certificate of the client settings'],
  ['--mask <fields>', 'fields of messages to hide, separated by commas: FIELD or TOPIC:FIELD, with * in TOPIC'],
  ['--registry <url>', 'the schema registry'],
  ['--connect <url>', 'the REST API of Kafka Connect'],
  ['--history <file>', 'keep the charts in this file over restarts'],
  ['--tls-certificate <file>', 'speak HTTPS, with this certificate in PEM'],
  ['--tls-key <file>', 'the key of the certificate, in PEM'],
  ['--oidc-issuer <url>', 'sign users in at this identity provider; the brokers have to accept its access tokens'],
  ['--oidc-client-id <id>', 'the id of the console there; OTTLA_CONSOLE_OIDC_CLIENT_SECRET holds its secret, if any'],
  ['--oidc-scope <scope>', 'the scope to ask for', 'openid'],
  ['--oidc-parameters <query>', 'more parameters of the sign-in request, such as audience=kafka&prompt=consent'],
] as const

/** Each flag also has a variable, which is how a console beside a broker gets it. */
export function addConsoleFlags(command: Command): Command {
  for (const [flag, description, byDefault] of flags) {
    const option = new Option(flag, description).default(byDefault)
    const variable = `OTTLA_CONSOLE_${option.name().toUpperCase().replaceAll('-', '_')}`
    // For commander any value turns a switch on, and `ALLOW_CHANGES=false` must not.
    const isOff = option.isBoolean() && /^(|0|false|no|off)$/i.test(process.env[variable] ?? 'unset')
    command.addOption(isOff ? option : option.env(variable))
  }
  return command
}
