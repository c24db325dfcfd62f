/**
 * `tsc -b` keeps the output of a deleted source. It also overlooks a changed source that is older than its last build: one that
 * was saved during that build, or moved back from a backup. Tests would run that output.
 */
import { existsSync, readdirSync, readFileSync, rmSync, statSync } from 'node:fs'
import { dirname, join } from 'node:path'

/** Removes such output from a package, so that the next build repairs it. `checkedMs` is the start of the last build. */
export function discardStaleOutput(folder, checkedMs) {
  const [sources, outputs] = [join(folder, 'src'), join(folder, 'dist')]
  if (!existsSync(sources) || !existsSync(outputs)) return
  const list = (path) => readdirSync(path, { recursive: true }).map((name) => join(path, name))
  const orphans = list(outputs).filter(
    (file) => file.endsWith('.d.ts') && hasLostSource(file.slice(0, -'.d.ts'.length)),
  )
  const buildInfo = join(outputs, '.tsbuildinfo')
  const builtMs = statSync(buildInfo, { throwIfNoEntry: false })?.mtimeMs ?? 0
  // Moving or copying can keep the modification time, but not the time of the last change.
  const isOverlooked = (path) => {
    const status = statSync(path, { throwIfNoEntry: false })
    return status !== undefined && status.ctimeMs > checkedMs && status.mtimeMs <= builtMs
  }
  if (orphans.length > 0 || [sources, ...list(sources)].some(isOverlooked)) rmSync(buildInfo, { force: true })
  for (const file of orphans) {
    for (const ending of ['.js', '.js.map', '.d.ts']) rmSync(file.replace(/\.d\.ts$/, ending), { force: true })
  }

  /** Bundles are in the same directory. Only tsc writes declarations beside a map that has one source. */
  function hasLostSource(stem) {
    if (existsSync(`${sources}${stem.slice(outputs.length)}.ts`) || !existsSync(`${stem}.js.map`)) return false
    const map = JSON.parse(readFileSync(`${stem}.js.map`, 'utf8'))
    return map.sources.length === 1 && !existsSync(join(dirname(stem), map.sources[0]))
  }
}
