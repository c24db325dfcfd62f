import { createHash } from 'node:crypto'
import { existsSync, renameSync } from 'node:fs'
import { join } from 'node:path'
import { BrokerProcess } from './broker-process.ts'
import type { BrokerProgram } from './broker-program.ts'
import { runProgram } from './child-program.ts'
import { cacheFolder } from './workspace.ts'

const archives = new Map<string, Promise<string[]>>()

/**
 * Returns the flags with which a JVM maps the classes of a broker from an archive, instead of loading and verifying them.
 * The first call on a machine creates the archive by starting and stopping the broker that `createProgram` returns.
 * The archive also serves a class path that has further jars after `jars`.
 */
export function findClassArchive(
  java: string,
  jars: string,
  createProgram: (flags: string[]) => BrokerProgram,
): Promise<string[]> {
  if (!archives.has(jars)) archives.set(jars, createArchive(java, jars, createProgram))
  return archives.get(jars)!
}

async function createArchive(
  java: string,
  jars: string,
  createProgram: (flags: string[]) => BrokerProgram,
): Promise<string[]> {
  // Only the build of Java that wrote an archive can read it.
  const { stderr: build } = await runProgram(java, ['-version'])
  const file = join(cacheFolder('class-archives'), `${createHash('sha1').update(build).update(jars).digest('hex')}.jsa`)
  if (!existsSync(file)) {
    const partial = `${file}.${process.pid}`
    const broker = await BrokerProcess.launch(createProgram([`-XX:ArchiveClassesAtExit=${partial}`]), {
      readyWithinMs: 180_000,
    })
    await broker.stop()
    await broker.dispose()
    // A JVM that cannot write an archive still runs the tests.
    if (!existsSync(partial)) return []
    renameSync(partial, file)
  }
  // A JVM that rejects the archive loads its classes as usual, and its warning would be mixed with a tool's output.
  return [`-XX:SharedArchiveFile=${file}`, '-Xlog:cds*=off']
}
