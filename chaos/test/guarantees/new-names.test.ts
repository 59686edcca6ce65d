import { describeHistory } from './describe-history.ts'

describeHistory('new names')
