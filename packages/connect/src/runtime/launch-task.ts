import { Pipeline } from './pipeline.ts'
import { SinkRunner } from './sink/sink-runner.ts'
import { runSource } from './source/source-runner.ts'
import type { TaskHandle, TaskLaunch } from './task.ts'
import { type TaskEnvironment, TaskScope } from './task-scope.ts'

/** Runs a task in the calling thread. */
export function launchTask(launch: TaskLaunch, environment: TaskEnvironment): TaskHandle {
  const scope = new TaskScope(launch, environment)
  return {
    ended: run(scope, environment),
    setPaused: (isPaused) => scope.setPaused(isPaused),
    stop: () => scope.stop(),
    kill: () => scope.close(),
  }
}

async function run(scope: TaskScope, environment: TaskEnvironment): Promise<void> {
  // The worker limits the time for a stop that it has requested. A task that has failed stops by itself.
  const working = work(scope, environment).catch((error: unknown) => scope.fail(error))
  await Promise.race([working, scope.changes.until(() => scope.failure !== undefined)])
  if (scope.failure === undefined) await scope.close()
  else {
    await scope.awaitStop(working)
    await scope.awaitStop(scope.close())
  }
  if (scope.failure === undefined) return
  scope.host.failing(scope.diagnose(scope.failure.error))
  throw scope.failure.error
}

async function work(scope: TaskScope, { plugins }: TaskEnvironment): Promise<void> {
  const plugin = plugins.connectorOf(scope.spec.connector)
  const pipeline = new Pipeline(plugins, scope.spec, scope.logger)
  scope.onClose(() => pipeline.close())
  pipeline.watchLosses(scope.gaps.noteLoss)
  await scope.badRecords.load()
  for (const { slot } of pipeline.mappers) await slot.open(scope)
  if (plugin.kind === 'source') await runSource(scope, plugin, pipeline)
  else await new SinkRunner(scope, pipeline, plugin).run()
}
