from actorlog.command import main

main()
