# Sourced by `run`: transactions with the Java client, and Kafka's tool on the one that it leaves open.
transactions() { tool org.apache.kafka.tools.TransactionsCommand "$@"; }

limit=90 checks_of jvm "$here/Transactions.java" "$bootstrap"
check 'transactions: list' says '^left-open.*Ongoing' '^outcomes.*CompleteCommit' -- transactions list
check 'transactions: describe' says 'left-open.*Ongoing.*tx-open-0' -- transactions describe --transactional-id left-open
check 'transactions: none hangs' says '^Topic' -- transactions find-hanging --topic tx-open --max-transaction-timeout 0
check 'transactions: abort in a partition' transactions abort --topic tx-open --partition 0 --start-offset 0
check 'transactions: it is no longer open there' says 'None' -- transactions describe-producers --topic tx-open --partition 0
check 'transactions: terminate' transactions forceTerminateTransaction --transactionalId left-open
check 'transactions: it has ended' says 'left-open.*Empty' -- transactions describe --transactional-id left-open
