import assert from 'node:assert/strict'
import { readFileSync } from 'node:fs'
import { join } from 'node:path'
import { ottlaFile, runProgram, workspaceFolder } from '@ottla/rig'

/** Returns the arguments of the first command on a page of `docs/broker` that matches, with its placeholders replaced. */
export function documented(page: string, pattern: RegExp, values: Readonly<Record<string, string>>): string[] {
  const text = readFileSync(join(workspaceFolder(), 'docs/broker', page), 'utf8')
  const command = Array.from(text.matchAll(/ottla ([^`\n#<>]+)/g), ([, words]) => words!.trim()).find((words) =>
    pattern.test(words),
  )
  assert(command !== undefined, `${page} has no command like ${pattern}`)
  return command.split(' ').map((word) => values[word] ?? word)
}

/** Runs the CLI and returns its output. Rejects with its errors if it fails. */
export async function runOttla(args: readonly string[], input = ''): Promise<string> {
  const { code, stdout, stderr } = await runProgram(process.execPath, [ottlaFile(), ...args], { input })
  if (code !== 0) throw new Error(`ottla ${args.join(' ')} exited with ${code}: ${stdout}${stderr}`)
  return stdout.toString()
}
