import { maskUrlPasswords } from '@ottla/platform'
import { exitCode } from './exit-code.ts'
import { parseServerArguments, type ServerArguments } from './server-arguments.ts'
import type { Environment } from './settings/environment.ts'
import { type GivenSettings, METRICS_SETTING } from './settings/given-settings.ts'
import { translateJvmVariables } from './settings/jvm-variables.ts'
import { version } from './version.ts'

export interface App {
  readonly command: string
  readonly summary: string
  /** The prefix of the app's environment variables. */
  readonly prefix: string
  /** Example command lines for `--help`. */
  readonly examples: readonly string[]
  readSettings(given: ServerArguments, env: Environment): GivenSettings
  run(given: GivenSettings, env: Environment): Promise<void>
}

/**
 * Runs an app's command line. `--help`, `--version` and `health` exit the process in this function, so that they do not
 * write a V8 code cache that a later server start would reuse.
 */
export async function runApp(app: App, args: readonly string[]): Promise<void> {
  if (args.includes('--help') || args.includes('-h')) return exitWith(process.stdout, formatHelp(app), exitCode.done)
  if (args.includes('--version')) return exitWith(process.stdout, version, exitCode.done)
  const isProbe = args[0] === 'health'
  try {
    if (isProbe) return await exitWith(process.stdout, await checkHealth(app, args.slice(1)), exitCode.done)
    exitOnEarlySignal()
    // Translate the JVM variables to Ottla's equivalents in `process.env` itself, because worker threads and the
    // Kerberos library read the environment directly.
    Object.assign(process.env, translateJvmVariables(process.env, app.prefix))
    await app.run(app.readSettings(parseServerArguments(app.command, args), process.env), process.env)
  } catch (error) {
    const { code, text } = (await import('./explain-error.ts')).explainError(error)
    // A failed health check always exits with 1, because Docker reserves exit code 2 for health checks.
    await exitWith(process.stderr, `${app.command}: ${maskUrlPasswords(text)}`, isProbe ? exitCode.failed : code)
  }
}

/**
 * Exits on a signal that arrives before the app has added its own listener. As PID 1, the process would otherwise
 * ignore it.
 */
function exitOnEarlySignal(): void {
  for (const signal of ['SIGINT', 'SIGTERM'] as const) {
    process.on(signal, () => process.listenerCount(signal) === 1 && process.exit(exitCode.done))
  }
}

async function checkHealth(app: App, args: readonly string[]): Promise<string> {
  const given = parseServerArguments(`${app.command} health`, args, { '--ready': '' })
  const address = app.readSettings(given, process.env).entries.get(METRICS_SETTING)
  const { probe } = await import('./probe.ts')
  return probe(address, given.options.has('--ready') ? 'ready' : 'live')
}

function exitWith(stream: NodeJS.WriteStream, text: string, code: number): Promise<never> {
  return new Promise(() => stream.write(`${text}\n`, () => process.exit(code)))
}

function formatHelp({ command, summary, prefix, examples }: App): string {
  return `Usage: ${command} [FILE] [--override name=value]...
       ${command} health [--ready] [FILE] [--override name=value]...

${summary}

Settings come from --override, then from ${prefix}* variables, then from the properties file FILE.
In the name of a variable, _ stands for a dot, __ for an underscore, and ___ for a dash.

metrics.listen=HOST:PORT (by default $OTTLA_METRICS_LISTEN) serves /health/live, /health/ready and /metrics.
The health command requests one of the first two and exits with 0 or 1.
SIGTERM and SIGINT stop the server cleanly.

Options:
  --override name=value  set a setting; can be repeated
  --ready                check readiness instead of liveness
  --version              print the version
  -h, --help             print this help

Examples:
${examples.map((example) => `  ${example}`).join('\n')}`
}
