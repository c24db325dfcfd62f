/**
 * Runs a command of this tool again, in user, network, mount and process namespaces of its own. There it may create links, packet
 * filters and small disks without being root. The machine sees none of them, and the kernel removes them when the command ends.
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
/** `ip` and `nft` are not on an ordinary user's path. */
const PATH = `${process.env.PATH}:/usr/sbin:/sbin`
const TRIAL = [
  'ip link add name hub type bridge',
  'ip link add name one type veth peer name other',
  'nft add table inet trial',
  'nsenter --version',
].join(' && ')

/** The marker is inherited by children; only the first process of the new process namespace counts. */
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
 * Resolves to the command's exit code. Its temporary files are removed, also after Ctrl-C. `asRealRoot` leaves out the user
 * namespace, so that the command can run processes as other users.
 */
export async function runInSandbox(args: readonly string[], { asRealRoot = false } = {}): Promise<number> {
  const folder = mkdtempSync(join(tmpdir(), 'ottla-sandbox-'))
  const tool = join(workspaceFolder(), 'tools/end-to-end/bin/end-to-end.js')
  const child = spawn('unshare', [...(asRealRoot ? NAMESPACES : UNSHARE), process.execPath, tool, ...args], {
    env: { ...process.env, PATH, TMPDIR: folder, [MARKER]: '1' },
    stdio: ['pipe', 'inherit', 'inherit'],
  })
  adopt(child)
  process.once('exit', () => rmSync(folder, { recursive: true, force: true, maxRetries: 10 }))
  const [code] = await once(child, 'exit')
  return code ?? 1
}

/** Inside the sandbox: ends it when the process outside is gone, which closes the standard input. */
export function endWithParent(): void {
  process.stdin.once('end', () => process.exit(1))
  process.stdin.resume()
  process.stdin.unref()
}
