import { describeHistory } from './describe-history.ts'

describeHistory('mixed releases')
