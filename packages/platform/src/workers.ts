/**
 * Runs CPU-heavy tasks off the event loop. A task is a named pure function of plain data and transferable buffers. It
 * runs on a worker thread, or as a scheduled event in the simulator.
 */
export interface Workers {
  /**
   * Runs the task called `name`. The buffers in `transfer` are detached from the caller. Rejects with the task's error,
   * or with `WorkerLost` if its thread died.
   */
  run<Name extends keyof WorkerTasks & string>(
    name: Name,
    input: WorkerTasks[Name]['input'],
    transfer?: readonly ArrayBuffer[],
  ): Promise<WorkerTasks[Name]['output']>
  close(): Promise<void>
}

/**
 * The registry of tasks. A package adds its own by declaration merging
 * (`declare module '@ottla/platform' { interface WorkerTasks { 'scan-segment': { input: ...; output: ... } } }`)
 * and hands the functions to the platform's constructor.
 */
// biome-ignore lint/suspicious/noEmptyInterface: filled by declaration merging
export interface WorkerTasks {}

/**
 * A task function. It runs on another thread and may use only its input: no shared state, clock or randomness. Output
 * buffers passed to `transfer` are moved instead of copied.
 */
export type Task<Input, Output> = (
  input: Input,
  transfer: (...buffers: readonly ArrayBuffer[]) => void,
) => Output | Promise<Output>

export type TaskTable = {
  readonly [Name in keyof WorkerTasks]?: Task<WorkerTasks[Name]['input'], WorkerTasks[Name]['output']>
}

/**
 * Names functions as tasks. The module that worker threads load exports the table as `tasks`:
 * `export const tasks = defineTasks({ 'scan-segment': scanSegment })`.
 */
export function defineTasks<Table extends TaskTable>(table: Table): Table {
  return Object.freeze(table)
}

export class WorkerLost extends Error {
  constructor(task: string, options?: { cause?: unknown }) {
    super(`the worker that ran ${task} is gone`, options)
    this.name = 'WorkerLost'
  }
}
