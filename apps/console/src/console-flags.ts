import { type Command, Option } from 'commander'

/** The console's options, shared by `ottla console`, `ottla-console` and `--with console`. */
export interface ConsoleFlags {
  readonly publicUrl?: string
  readonly allowChanges?: boolean
  readonly readOnly?: boolean
  readonly sharedLogin?: boolean
  readonly allowSecretTopics?: boolean
  readonly mask?: string
  readonly registry?: string
  readonly connect?: string
  readonly sql?: string
  readonly tables?: string
  readonly history?: string
  readonly clusterName?: string
  readonly clusters?: string
  readonly tlsCertificate?: string
  readonly tlsKey?: string
  readonly oidcIssuer?: string
  readonly oidcClientId?: string
  /** The OIDC client secret. It has no command-line flag, because other users of the machine can read command lines. */
  readonly oidcClientSecret?: string
  readonly oidcScope: string
  readonly oidcParameters?: string
}

const flags = [
  ['--public-url <url>', 'the URL at which browsers reach the console, if it has a host name or goes through a proxy'],
  [
    '--allow-changes',
    'allow changes on a non-loopback address or with --public-url, where the console is read-only by default',
  ],
  ['--read-only', 'reject all changes'],
  [
    '--shared-login',
    'skip sign-in, and let every visitor act with the credentials or certificate in the client settings',
  ],
  ['--mask <fields>', 'message fields to hide, separated by commas: FIELD or TOPIC:FIELD, where TOPIC may contain *'],
  ['--allow-secret-topics', "allow reading internal topics that hold secrets, such as Connect's config topic"],
  ['--registry <url>', 'the URL of the schema registry'],
  ['--connect <url>', 'the URL of the Kafka Connect REST API'],
  ['--sql <url>', 'the URL of the SQL server'],
  ['--tables <url>', 'the URL of the table server'],
  ['--history <file>', 'save the chart history in this file, so that it survives restarts'],
  ['--cluster-name <name>', "the name of this cluster in the console's menu"],
  ['--clusters <list>', 'more clusters to switch to, separated by commas: NAME=FILE, where FILE has the settings'],
  ['--tls-certificate <file>', 'serve HTTPS with this PEM certificate'],
  ['--tls-key <file>', "the certificate's private key, in PEM format"],
  ['--oidc-issuer <url>', 'sign users in with this identity provider; the brokers must accept its access tokens'],
  [
    '--oidc-client-id <id>',
    "the console's client id at the provider; set OTTLA_CONSOLE_OIDC_CLIENT_SECRET if it has a secret",
  ],
  ['--oidc-scope <scope>', 'the scope to request', 'openid'],
  ['--oidc-parameters <query>', 'extra parameters for the sign-in request, such as audience=kafka&prompt=consent'],
] as const

/** Adds the console's flags. Each also has an environment variable, which is how `--with console` is configured. */
export function addConsoleFlags(command: Command): Command {
  for (const [flag, description, byDefault] of flags) {
    const option = new Option(flag, description).default(byDefault)
    const variable = `OTTLA_CONSOLE_${option.name().toUpperCase().replaceAll('-', '_')}`
    // Commander enables a boolean flag whenever its environment variable is set, whatever the value. A value such as
    // `ALLOW_CHANGES=false` must leave the flag disabled.
    const isOff = option.isBoolean() && /^(|0|false|no|off)$/i.test(process.env[variable] ?? 'unset')
    command.addOption(isOff ? option : option.env(variable))
  }
  return command
}
