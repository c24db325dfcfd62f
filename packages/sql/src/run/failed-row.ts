import { FAIL_ON_ROW_SETTING } from '../catalog/command.ts'
import { readFlag } from '../plan/context.ts'
import { NullOperandError } from '../types/evaluation-error.ts'
import type { RunEnvironment } from './environment.ts'

/** Fails a query at a row that it would otherwise log, and skip or complete with null. */
export class FailedRowError extends Error {}

/** Makes `onError` throw if the settings ask for that. */
export function failAtRows(environment: RunEnvironment): RunEnvironment {
  if (!readFlag(environment.settings, FAIL_ON_ROW_SETTING)) return environment
  return {
    ...environment,
    onError(error, row) {
      // Each enclosing expression catches the error, and reports it again.
      if (error instanceof FailedRowError) throw error
      environment.onError(error, row)
      if (!(error instanceof NullOperandError)) throw new FailedRowError(error.message)
    },
  }
}

export function isFailedRow(error: unknown): boolean {
  return error instanceof FailedRowError || (error instanceof Error && isFailedRow(error.cause))
}
