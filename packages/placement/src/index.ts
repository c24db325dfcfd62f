export { type Place, type PlacedPartition, runSteps, type Steps } from './assignment.ts'
export { balance, TooFewBrokersError } from './balance.ts'
export { type Goal, type MovablePartition, type NextMoves, type PlanRequest, planNextMoves } from './next-moves.ts'
