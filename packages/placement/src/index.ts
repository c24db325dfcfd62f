export { balance, type Place, type PlacedPartition, TooFewBrokersError } from './balance.ts'
