import { readFileSync } from 'node:fs'

/** Receives the result of one check. The check passed if there are no problems. */
export type OnStep = (group: string, step: string, problems: readonly string[]) => void

export function readLines<Line>(file: string): Line[] {
  return readFileSync(file, 'utf8')
    .split('\n')
    .filter((line) => line !== '')
    .map((line) => JSON.parse(line) as Line)
}
