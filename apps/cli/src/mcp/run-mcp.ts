import { unescape as percentDecode } from 'node:querystring'
import { clientOptionsOf } from '@ottla/app-kit/cluster-access'
import { createProcessLogger } from '@ottla/app-kit/log-level'
import { readSettingsFile } from '@ottla/app-kit/settings-file'
import { untilStopped } from '@ottla/app-kit/stop-signal'
import { version } from '@ottla/app-kit/version'
import { type McpOptions, serveStdio } from '@ottla/mcp'
import { NodeClock, NodeDisk, NodeRandom } from '@ottla/platform/node'
import type { ClusterAccess } from '../connection/cluster-access.ts'
import { UsageError } from '../errors/user-errors.ts'
import { printNotice } from '../output/status-line.ts'
import { openRegistry } from '../schema/registry-access.ts'

export interface McpFlags extends ClusterAccess {
  readonly allowChanges?: boolean
  readonly allowSecretTopics?: boolean
  readonly mask?: readonly string[]
  readonly registry?: string
  readonly connect?: string
  readonly sql?: string
  readonly maxResultSize?: number
}

/** Runs `ottla mcp` until its client disconnects. */
export async function runMcp(flags: McpFlags): Promise<void> {
  const options = buildMcpOptions(flags)
  if (options.sqlUrl !== undefined && options.masks?.length) {
    printNotice('ottla: SQL is disabled, because a query could reveal masked fields')
  }
  if (process.stdin.isTTY) printNotice('ottla: waiting for an MCP client on standard input; see ottla mcp --help')
  await untilStopped((stop) => serveStdio(options, stop))
}

/** Combines the flags with the settings of the profile or `--command-config` file, and with the environment. */
export function buildMcpOptions(flags: McpFlags, env = process.env): McpOptions {
  const { commandConfig } = flags
  const settings = commandConfig === undefined ? new Map<string, string>() : readSettingsFile(commandConfig).entries
  const registry = flags.registry ?? settings.get('schema.registry.url') ?? (env.OTTLA_REGISTRY || undefined)
  // Invalid registry settings are reported now, and not at the first call.
  if (registry !== undefined) openRegistry({ ...flags, registry }).close()
  const [connect, sql] = (['connect', 'sql'] as const).map((name) => {
    const variable = (suffix: string) => env[`OTTLA_${name.toUpperCase()}_${suffix}`] || undefined
    const [savedUrl, savedLogin] = [settings.get(`${name}.url`), settings.get(`${name}.user.info`)]
    const url = flags[name] ?? savedUrl ?? variable('URL')
    // A saved login is sent only to the URL that was saved with it.
    return parseService(name, url, (url === savedUrl ? savedLogin : undefined) ?? variable('USER'))
  })
  const masks = [env.OTTLA_CONSOLE_MASK ?? '', ...(flags.mask ?? [])].flatMap((rules) => rules.split(','))
  return {
    version,
    kafka: clientOptionsOf(flags, 'ottla-mcp'),
    allowsChanges: flags.allowChanges,
    allowsSecretTopics: flags.allowSecretTopics,
    masks: masks.filter((rule) => rule.trim() !== ''),
    resultBytesMax: flags.maxResultSize,
    openRegistry: registry === undefined ? undefined : () => openRegistry({ ...flags, registry }),
    connectUrl: connect?.url,
    connectCredentials: connect?.credentials,
    sqlUrl: sql?.url,
    sqlCredentials: sql?.credentials ?? (env.OTTLA_SQL_TOKEN ? { token: env.OTTLA_SQL_TOKEN } : undefined),
    platform: { clock: new NodeClock(), random: new NodeRandom(), disk: new NodeDisk(), logger: createProcessLogger() },
  }
}

/** Parses the address of an HTTP service, and its login as `user:password`, which may also be part of the address. */
function parseService(name: string, address: string | undefined, login: string | undefined) {
  if (address === undefined) return undefined
  const full = address.includes('://') ? address : `http://${address}`
  if (!/^https?:/i.test(full) || !URL.canParse(full)) throw new UsageError(`--${name}: '${address}' is not an HTTP URL`)
  const { origin, pathname, username: userInUrl, password: passwordInUrl } = new URL(full)
  const userInfo = login || (userInUrl && percentDecode(`${userInUrl}:${passwordInUrl}`))
  const [, username, password] = /^([^:]*):(.*)$/s.exec(userInfo) ?? []
  if (userInfo !== '' && username === undefined) throw new UsageError(`the login for --${name} is not user:password`)
  return {
    url: origin + pathname,
    credentials: username === undefined ? undefined : { username, password: password ?? '' },
  }
}
