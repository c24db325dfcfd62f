import { spawnSync } from 'node:child_process'
import { lastLines, runProgram, workspaceFolder } from '@ottla/rig'

const TIMEOUT_MS = 1_800_000

/** Runs a program in the root of the repository and returns its output. Throws if it fails. */
export async function runTool(file: string, args: readonly string[]): Promise<string> {
  const { code, stdout, stderr } = await runProgram(file, args, { cwd: workspaceFolder(), timeoutMs: TIMEOUT_MS })
  if (code !== 0) throw new Error(`${file} ${args.join(' ')} failed:\n${lastLines(`${stdout}${stderr}`, 30)}`)
  return stdout.toString()
}

export function isInstalled(file: string): boolean {
  return spawnSync('sh', ['-c', 'command -v "$0"', file]).status === 0
}
