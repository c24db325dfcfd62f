/**
 * Reruns a command of this tool in new user, network, mount and process namespaces, in which it can create links,
 * packet filters and small disks without root. These are invisible to the host, and the kernel removes them when the
 * command exits.
 */
import { spawn } from 'node:child_process'
import { once } from 'node:events'
import { mkdtempSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { adopt, lastLines, runProgram, workspaceFolder } from '@ottla/rig'

const NAMESPACES = ['--net', '--mount', '--pid', '--fork', '--kill-child', '--mount-proc']
const UNSHARE = ['--user', '--map-root-user', ...NAMESPACES]
const MARKER = 'OTTLA_END_TO_END_SANDBOX'
/** Adds the sbin directories, because `ip` and `nft` are not on an ordinary user's PATH. */
const PATH = `${process.env.PATH}:/usr/sbin:/sbin`
const TRIAL = [
  'ip link add name hub type bridge',
  'ip link add name one type veth peer name other',
  'nft add table inet trial',
  'nsenter --version',
].join(' && ')

/**
 * Whether this is the sandbox's main process. Child processes inherit the marker variable, so the PID must also be 1.
 */
export function isInSandbox(): boolean {
  return process.env[MARKER] !== undefined && process.pid === 1
}

/** Returns the reason why this machine cannot create the namespaces, or undefined if it can. */
export async function sandboxObstacle(): Promise<string | undefined> {
  const trial = runProgram('unshare', [...UNSHARE, 'sh', '-c', TRIAL], { env: { ...process.env, PATH } })
  const { code, stderr } = await trial.catch((error: Error) => ({ code: 1, stderr: error.message }))
  return code === 0 ? undefined : lastLines(stderr, 1)
}

/**
 * Runs a command in the sandbox and resolves to its exit code. Temporary files are removed even after Ctrl-C.
 * `asRealRoot` omits the user namespace, so that the command can run processes as other users.
 */
export async function runInSandbox(args: readonly string[], { asRealRoot = false } = {}): Promise<number> {
  const folder = mkdtempSync(join(tmpdir(), 'ottla-sandbox-'))
  const tool = join(workspaceFolder(), 'tools/end-to-end/bin/end-to-end.js')
  const child = spawn('unshare', [...(asRealRoot ? NAMESPACES : UNSHARE), process.execPath, tool, ...args], {
    env: { ...process.env, PATH, TMPDIR: folder, [MARKER]: '1' },
    stdio: ['pipe', 'inherit', 'inherit'],
  })
  adopt(child)
  const remove = () => rmSync(folder, { recursive: true, force: true, maxRetries: 10 })
  process.once('exit', remove)
  const [code] = await once(child, 'exit')
  process.off('exit', remove)
  remove()
  return code ?? 1
}

/** Exits the sandbox when its parent process dies, which closes stdin. */
export function endWithParent(): void {
  process.stdin.once('end', () => process.exit(1))
  process.stdin.resume()
  process.stdin.unref()
}
